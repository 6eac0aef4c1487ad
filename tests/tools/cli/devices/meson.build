test('simulated devices', executable('simulated_devices_test', '../../../../actors/devices/tests/cli/simulated_device_test.cpp', dependencies: [test_dep, own_dep]),
  suite: 'tools')
