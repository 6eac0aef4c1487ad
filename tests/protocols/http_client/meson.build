unit_tests += {'http_client': {'program': 'http', 'suite': ['protocols/http_client', 'protocols/http'], 'timeout': 120,
  'sources': files('answer_reader_test.cpp', 'client_test.cpp', 'connection_test.cpp', 'dispatcher_test.cpp')}}
unit_tests += {'connector': {'program': 'http', 'suite': 'protocols/http_client', 'timeout': 120,
  'sources': files('connector_test.cpp')}}
unit_tests += {'guard': {'program': 'http', 'suite': 'protocols/http_client', 'timeout': 120,
  'sources': files('guard_test.cpp')}}
