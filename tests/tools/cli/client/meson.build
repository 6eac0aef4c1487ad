unit_tests += {'tools_client': {'program': 'tools', 'suite': 'tools',
  'with_shop': files('analytics_export_test.cpp', 'client_commands_test.cpp')}}
