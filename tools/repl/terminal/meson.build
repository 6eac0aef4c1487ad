# What `bv repl` and the one-shot commands show and read: values as people read them, completion, the terminal.
repl_sources += files(
  'colouring.cpp', 'completion.cpp', 'conversation.cpp', 'history_file.cpp', 'line_editor.cpp', 'lua_meaning.cpp',
  'lua_tokens.cpp', 'recording.cpp', 'terminal.cpp', 'terminal_signals.cpp', 'vocabulary.cpp',
)
