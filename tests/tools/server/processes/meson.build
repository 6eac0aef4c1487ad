unit_tests += {'processes': {'program': 'tools', 'suite': 'tools',
  'sources': files('child_process_test.cpp', 'reserved_port_test.cpp')}}
