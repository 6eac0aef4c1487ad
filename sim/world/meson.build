sim_sources += files(
  'actor_turns.cpp', 'batch_records.cpp', 'event_heap.cpp', 'network.cpp', 'newcomer.cpp', 'node_disk.cpp',
  'processor_endpoint.cpp', 'replica_book.cpp', 'sim_links.cpp', 'sim_node.cpp', 'sim_node_sight.cpp', 'rows/sim_node_rows.cpp',
  'service_endpoint.cpp', 'virtual_time.cpp', 'world.cpp',
  'disk/backup_image.cpp', 'disk/exact_derived.cpp', 'growth/key_spaces.cpp', 'disk/paced_journal.cpp', 'outage/idle_skipper.cpp',
  'services/callback_sender.cpp', 'code_steps/scripted_code.cpp', 'services/scripted_service.cpp',
  'tracing/sim_node_spans.cpp',
)
sim_sources += files('history/recorded_inputs.cpp', 'quorum/voter_book.cpp')
sim_sources += files('mistakes/node_disk_copies.cpp', 'mistakes/replica_book_rollbacks.cpp', 'mistakes/sim_node_mistakes.cpp')
