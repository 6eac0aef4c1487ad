unit_tests += {'repl_session': {'program': 'tools', 'suite': 'tools',
  'sources': files('sandbox/patterns_test.cpp', 'sources/variables_test.cpp'),
  'with_shop': files('pretend_node.cpp', 'sandbox/sandbox_test.cpp', 'session_test.cpp', 'values_test.cpp', 'values/helpers_test.cpp')}}
