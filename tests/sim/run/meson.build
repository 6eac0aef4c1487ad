unit_tests += {'sim_run': {'program': 'sim', 'suite': 'sim/run', 'timeout': 120,
  'sources': files('json_field_test.cpp', 'scoreboard_test.cpp', '../region/region_history_test.cpp'),
  'with_shop': files('client_test.cpp', 'cluster_faults_test.cpp', 'fault_driver_test.cpp', 'run_test.cpp', 'audits_test.cpp',
    'mistakes_test.cpp',
    'disasters_test.cpp', 'service_doubles_test.cpp', 'feedback/run_observer_test.cpp', '../region/region_pair_test.cpp')}}
