# The commands of `bv` alone. The root compiles main.cpp: the program is build/bv.
bv_sources = files('main.cpp')
own_sources += files('bench_command.cpp', 'new_command.cpp', 'own_commands.cpp')

# own_commands.cpp registers these under the same condition.
if 'shop' in included_apps
  own_sources += files('chaos_command.cpp', 'drill_command.cpp', 'trace_command.cpp')
endif
