# `bv devices simulate`.
own_sources += files('fleet_registry.cpp', 'node_api.cpp', 'simulated_device.cpp', 'simulation.cpp')
