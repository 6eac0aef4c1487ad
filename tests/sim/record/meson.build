unit_tests += {'sim_record': {'program': 'sim', 'suite': 'sim/record', 'timeout': 240,
  'with_shop': files('node_source_test.cpp', 'store_source_test.cpp')}}
