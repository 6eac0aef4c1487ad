# What `bv repl` and the one-shot commands show and read: values as people read them, completion, the terminal.
edit_dep = dependency('libedit')
repl_terminal = static_library('repl_terminal',
  'colouring.cpp', 'completion.cpp', 'conversation.cpp', 'history_file.cpp', 'line_editor.cpp', 'lua_meaning.cpp',
  'lua_tokens.cpp', 'recording.cpp', 'terminal.cpp', 'terminal_signals.cpp', 'vocabulary.cpp',
  'text/plain_text.cpp', 'text/render.cpp', 'text/table.cpp',
  include_directories: root_inc, dependencies: [repl_session_dep, repl_simulated_dep, schema_dep, boost_dep, edit_dep, threads_dep])
repl_terminal_dep = declare_dependency(link_with: repl_terminal, include_directories: root_inc, dependencies: [repl_session_dep, repl_simulated_dep, schema_dep, boost_dep, edit_dep, threads_dep])
