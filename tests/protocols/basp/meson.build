unit_tests += {'basp': {'program': 'protocols', 'suite': 'protocols/basp', 'timeout': 120,
  'sources': files('message_filter_test.cpp', 'middleman_test.cpp')}}
