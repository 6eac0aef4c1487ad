unit_tests += {'repl_defined': {'program': 'tools', 'suite': 'tools', 'timeout': 120,
  'sources': files('declaration_test.cpp', 'definitions_test.cpp', 'lua_aggregate_test.cpp', 'dead_letters_test.cpp',
    'lua_files_test.cpp', 'lua_saga_test.cpp', 'lua_view_test.cpp', 'sagas/lua_workflow_test.cpp')}}
