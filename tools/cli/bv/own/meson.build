# The commands of `bv` alone. The root compiles main.cpp: the program is build/bv.
bv_sources = files('main.cpp')
own_sources += files('bench_command.cpp', 'new_command.cpp', 'own_commands.cpp')

# own_commands.cpp registers these under the same conditions.
if 'shop' in included_apps
  own_sources += files('../../../../actors/shop/cli/catalog_command.cpp', 'chaos_command.cpp', 'drill_command.cpp', '../../../../actors/shop/cli/probe.cpp', '../../../../actors/shop/cli/probe_command.cpp',
    'trace_command.cpp')
endif
if 'wallet' in included_apps
  own_sources += files('../../../../actors/wallet/cli/ledger_command.cpp', '../../../../actors/wallet/cli/model_command.cpp')
endif
if 'devices' in included_apps
  own_sources += files('../../../../actors/devices/cli/devices_command.cpp')
endif
