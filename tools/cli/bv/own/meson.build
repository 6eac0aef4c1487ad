# The commands of `bv` alone. The root compiles main.cpp: the program is build/bv.
bv_sources = files('main.cpp')
own_sources += files('bench_command.cpp', 'catalog_command.cpp', 'chaos_command.cpp', 'devices_command.cpp', 'drill_command.cpp',
  'model_command.cpp', 'new_command.cpp', 'own_commands.cpp', 'probe.cpp', 'trace_command.cpp')
