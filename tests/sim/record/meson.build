sim_record_test = executable('sim_record_test',
  'node_source_test.cpp', 'store_source_test.cpp',
  dependencies: [test_dep, domains_dep, sim_dep, storage_dep])
test('sim_record', sim_record_test, suite: 'sim/record', timeout: 240)
