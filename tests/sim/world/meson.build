unit_tests += {'sim_world': {'program': 'sim', 'suite': 'sim/world', 'timeout': 120,
  'sources': files('actor_turns_test.cpp', 'event_heap_test.cpp', 'network_test.cpp', 'node_disk_test.cpp', 'replica_book_test.cpp',
    'sim_links_test.cpp', 'virtual_time_test.cpp', 'disk/exact_derived_test.cpp', 'disk/paced_journal_test.cpp',
    'quorum/voter_book_test.cpp'),
  'with_shop': files('batch_records_test.cpp', 'health_test.cpp', 'processor_endpoint_test.cpp', 'sim_node_test.cpp',
    'ephemeral_test.cpp', 'world_test.cpp')}}
