unit_tests += {'tools_admin': {'program': 'tools', 'suite': 'tools',
  'sources': files('progress_line_test.cpp', 'time_line_test.cpp')}}
