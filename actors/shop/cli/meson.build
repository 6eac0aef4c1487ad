# `bv catalog` and `bv probe`.
command_sources += files(
  'catalog_command.cpp', 'catalog_commands.cpp', 'probe.cpp', 'probe_command.cpp',
)
