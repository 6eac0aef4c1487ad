test('simulated devices', executable('simulated_devices_test', 'simulated_device_test.cpp', dependencies: [test_dep, own_dep]),
  suite: 'tools')
