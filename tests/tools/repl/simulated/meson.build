repl_simulated_test = executable('repl_simulated_test', 'scenario_recording_test.cpp', 'simulated_world_test.cpp',
  dependencies: [test_dep, cli_dep, domains_dep])
test('repl_simulated', repl_simulated_test, suite: 'tools')
