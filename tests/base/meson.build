test('base', executable('base_test', 'base_test.cpp', 'text/csv_test.cpp', 'text/escape_test.cpp', 'text/html_test.cpp', 'keyed_list_test.cpp', 'config/table_test.cpp',
  'backoff_test.cpp', 'heap_size_test.cpp', 'probes/probe_test.cpp', 'threads/inline_turns_test.cpp', 'trace_context_test.cpp',
  include_directories: root_inc, dependencies: [test_dep, schema_dep]), suite: 'base')
