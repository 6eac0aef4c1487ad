repl_terminal_test = executable('repl_terminal_test',
  'colouring_test.cpp', 'completion_test.cpp', 'conversation_test.cpp', 'history_file_test.cpp',
  '../../../protocols/command_line/text/plain_text_test.cpp', '../../../protocols/command_line/text/render_test.cpp', '../../../protocols/command_line/text/table_test.cpp',
  dependencies: [test_dep, cli_dep, app_domains_dep])
test('repl_terminal', repl_terminal_test, suite: 'tools')
