# `bv sim`: scenarios from files, verdicts, reports.
cli_sources += files(
  'explore_command.cpp', 'explore_output.cpp', 'failure_report.cpp', 'find_mutant.cpp', 'find_scenario.cpp',
  'mutants_command.cpp', 'record_command.cpp', 'run_command.cpp', 'watched_run.cpp',
  'typescript/handler_host.cpp', 'typescript/lockstep.cpp',
)
cli_sources += custom_target('handler_host', input: 'typescript/handler_host.cjs', output: 'handler_host_script.cpp',
  command: [find_program('python3'), files('../sdk/embed.py'), '@OUTPUT@', 'handler_host_script', '@INPUT@'])
