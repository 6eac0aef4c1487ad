unit_tests += {'bv_manual': {'program': 'tools', 'suite': 'tools',
  'sources': files('manual_test.cpp', 'service_report_test.cpp', 'wrong_command_test.cpp')}}
