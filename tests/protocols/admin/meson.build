unit_tests += {'admin': {'program': 'protocols', 'suite': 'protocols/admin', 'timeout': 120,
  'sources': files('server_test.cpp')}}
