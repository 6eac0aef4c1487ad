sim_hunt_tests = executable('sim_hunt_test',
  'campaign_test.cpp', 'child_test.cpp', 'ddmin_test.cpp', 'hunt_test.cpp', 'json_numbers_test.cpp', 'mutants_test.cpp', 'run_folder_test.cpp',
  'shrink_test.cpp', 'shrunk_file_test.cpp', 'simplify_test.cpp',
  dependencies: [test_dep, domains_dep, sim_dep])
test('sim_hunt', sim_hunt_tests, suite: 'sim/hunt', timeout: 120)
