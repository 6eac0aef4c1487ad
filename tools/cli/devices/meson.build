# `bv devices simulate`.
own_sources += files('../../../actors/devices/cli/fleet_registry.cpp', '../../../actors/devices/cli/node_api.cpp', '../../../actors/devices/cli/simulated_device.cpp', '../../../actors/devices/cli/simulation.cpp')
