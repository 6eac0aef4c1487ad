sim_run_test = executable('sim_run_test',
  'client_test.cpp', 'cluster_faults_test.cpp', 'fault_driver_test.cpp', 'json_field_test.cpp', 'run_test.cpp', 'scoreboard_test.cpp',
  'audits_test.cpp', 'disasters_test.cpp', 'service_doubles_test.cpp', 'feedback/run_observer_test.cpp',
  '../region/region_history_test.cpp', '../region/region_pair_test.cpp',
  dependencies: [test_dep, domains_dep, sim_dep])
test('sim_run', sim_run_test, suite: 'sim/run', timeout: 120)
