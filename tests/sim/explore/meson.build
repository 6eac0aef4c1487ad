subdir('space')
unit_tests += {'sim_explore': {'program': 'sim', 'suite': 'sim/explore', 'timeout': 300,
  'with_shop': files('findings_test.cpp', 'learning_test.cpp', 'model_test.cpp', 'search_test.cpp', 'space/search_space_test.cpp',
    'enumeration/enumerator_test.cpp', 'workload/body_generator_test.cpp', 'workload/pattern_text_test.cpp')}}
