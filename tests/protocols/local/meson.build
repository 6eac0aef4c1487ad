unit_tests += {'local': {'program': 'http', 'suite': 'protocols/local',
  'sources': files('socket_path_test.cpp')}}
