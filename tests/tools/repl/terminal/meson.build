unit_tests += {'repl_terminal': {'program': 'tools', 'suite': 'tools',
  'sources': files('colouring_test.cpp', 'history_file_test.cpp', '../../../protocols/command_line/text/plain_text_test.cpp',
    '../../../protocols/command_line/text/render_test.cpp', '../../../protocols/command_line/text/table_test.cpp'),
  'with_shop': files('completion_test.cpp', 'conversation_test.cpp')}}
