unit_tests += {'base': {'program': 'base', 'suite': 'base',
  'sources': files('base_test.cpp', 'text/csv_test.cpp', 'text/escape_test.cpp', 'text/html_test.cpp', 'keyed_list_test.cpp',
    'config/table_test.cpp', 'backoff_test.cpp', 'heap_size_test.cpp', 'probes/probe_test.cpp', 'threads/inline_turns_test.cpp',
    'trace_context_test.cpp')}}
