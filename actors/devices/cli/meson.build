# `bv devices`.
command_sources += files(
  'devices_command.cpp', 'fleet_registry.cpp', 'node_api.cpp', 'simulated_device.cpp', 'simulation.cpp',
)
