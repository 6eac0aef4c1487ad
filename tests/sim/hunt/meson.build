unit_tests += {'sim_hunt': {'program': 'sim', 'suite': 'sim/hunt', 'timeout': 120,
  'sources': files('child_test.cpp', 'ddmin_test.cpp', 'json_numbers_test.cpp', 'run_folder_test.cpp'),
  'with_shop': files('campaign_test.cpp', 'hunt_test.cpp', 'shrink_test.cpp', 'shrunk_file_test.cpp', 'simplify_test.cpp'),
  'with_all_apps': files('mutants_test.cpp')}}
