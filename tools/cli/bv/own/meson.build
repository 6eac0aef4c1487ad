# The commands of `bv` alone. The root compiles main.cpp: the program is build/bv.
bv_sources = files('main.cpp')
own_sources += files('bench_command.cpp', 'new_command.cpp', 'own_commands.cpp')

# own_commands.cpp registers these under the same conditions.
if 'shop' in included_apps
  own_sources += files('catalog_command.cpp', 'chaos_command.cpp', 'drill_command.cpp', 'probe.cpp', 'probe_command.cpp',
    'trace_command.cpp')
endif
if 'wallet' in included_apps
  own_sources += files('ledger_command.cpp', 'model_command.cpp')
endif
if 'devices' in included_apps
  own_sources += files('devices_command.cpp')
endif
