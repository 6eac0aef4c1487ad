# `bv dev`. The simulator builds TypeScript in the same way.
own_sources += files('dev_command.cpp', 'dev_project.cpp', 'dev_server.cpp', 'source_tree.cpp')
cli_sources += files('observed_process.cpp', 'typescript_builder.cpp')
cli_sources += custom_target('dev_compiler', input: 'compiler.cjs', output: 'dev_compiler.cpp',
  command: [find_program('python3'), files('../sdk/embed.py'), '@OUTPUT@', 'dev_compiler_script', '@INPUT@'])
