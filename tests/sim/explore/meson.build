subdir('space')
unit_tests += {'sim_explore': {'program': 'sim', 'suite': 'sim/explore', 'timeout': 300,
  'with_shop': files('findings_test.cpp', 'learning_test.cpp', 'model_test.cpp', 'search_test.cpp', 'space/search_space_test.cpp')}}
