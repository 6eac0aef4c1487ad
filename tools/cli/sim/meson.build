# `bv sim`: scenarios from files, verdicts, reports.
cli_sources += files(
  'explore_command.cpp', 'explore_output.cpp', 'failure_report.cpp', 'find_mutant.cpp', 'find_scenario.cpp',
  'mutants_command.cpp', 'record_command.cpp', 'run_command.cpp', 'watched_run.cpp',
)
