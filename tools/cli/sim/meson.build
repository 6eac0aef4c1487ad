# `bv sim`: scenarios from files, verdicts, reports.
tools_sim_lib = static_library('tools_sim',
  'failure_report.cpp', 'find_mutant.cpp', 'find_scenario.cpp', 'mutants_command.cpp', 'record_command.cpp', 'run_command.cpp',
  'watched_run.cpp',
  include_directories: root_inc, dependencies: [sim_hunt_dep, sim_record_dep, http_client_dep, boost_dep])
tools_sim_dep = declare_dependency(link_with: tools_sim_lib, include_directories: root_inc,
  dependencies: [sim_hunt_dep, sim_record_dep])
