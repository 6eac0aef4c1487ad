# `bv dev`.
own_sources += files('dev_command.cpp', 'dev_project.cpp', 'dev_server.cpp', 'observed_process.cpp', 'source_tree.cpp',
  'typescript_builder.cpp')
own_sources += custom_target('dev_compiler', input: 'compiler.cjs', output: 'dev_compiler.cpp',
  command: [find_program('python3'), files('../sdk/embed.py'), '@OUTPUT@', 'dev_compiler_script', '@INPUT@'])
