# `bv devices simulate`.
simulated_devices_dep = declare_dependency(dependencies: links_dep, link_with: static_library('simulated_devices',
  'fleet_registry.cpp', 'node_api.cpp', 'simulated_device.cpp', 'simulation.cpp', cpp_args: cold, dependencies: links_dep))
