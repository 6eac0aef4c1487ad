unit_tests += {'repl_simulated': {'program': 'tools', 'suite': 'tools',
  'with_shop': files('scenario_recording_test.cpp', 'simulated_world_test.cpp')}}
