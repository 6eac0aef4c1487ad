sim_world_test = executable('sim_world_test',
  'actor_turns_test.cpp', 'batch_records_test.cpp', 'event_heap_test.cpp', 'health_test.cpp', 'network_test.cpp',
  'node_disk_test.cpp', 'processor_endpoint_test.cpp', 'replica_book_test.cpp', 'sim_links_test.cpp', 'sim_node_test.cpp',
  'ephemeral_test.cpp', 'virtual_time_test.cpp', 'world_test.cpp',
  'disk/exact_derived_test.cpp', 'disk/paced_journal_test.cpp', 'quorum/voter_book_test.cpp',
  dependencies: [test_dep, domains_dep, sim_dep, caf_dep])
test('sim_world', sim_world_test, suite: 'sim/world', timeout: 120)
