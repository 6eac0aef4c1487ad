# The MQTT broker without its sockets, which protocols/mqtt adds.
aggregates = ['broker']
subdir('contracts')

mqtt_packet_sources = files('packets/decode.cpp', 'packets/encode.cpp', 'packets/topics.cpp', 'packets/wire.cpp')
sources = mqtt_packet_sources + files(
  'domain.cpp', 'broker/batch_writer.cpp', 'broker/client_list.cpp', 'broker/forwarder.cpp', 'broker/log_follower.cpp',
  'broker/partition_link.cpp', 'broker/queue_policy.cpp', 'broker/retained_reader.cpp', 'broker/router.cpp',
  'broker/tenant_broker.cpp', 'rules/decision.cpp', 'rules/decision_rows.cpp', 'rules/filter_shapes.cpp',
  'rules/row_map.cpp', 'rules/session_store.cpp', 'rules/stored_queues.cpp', 'rules/stored_rows.cpp',
  'rules/transition.cpp', 'rules/transition_deliveries.cpp', 'rules/transition_rows.cpp',
  'rules/transition_sessions.cpp', 'server/connection.cpp', 'server/connection_deliver.cpp',
  'server/connection_publish.cpp', 'server/connection_retained.cpp', 'server/connection_session.cpp',
  'server/connection_subscribe.cpp', 'server/held_messages.cpp', 'server/outbox.cpp', 'server/server.cpp',
  'views/relay.cpp', 'views/row_models.cpp',
)
sim_sources = files('sim/hosted_server.cpp', 'sim/mqtt_workload.cpp', 'sim/mutants.cpp', 'sim/playbook.cpp', 'sim/simulated_client.cpp')
scenarios = files('scenarios/mqtt_exchange_crashes.toml',
  'scenarios/mqtt_announcements.toml', 'scenarios/mqtt_journal_gap.toml', 'scenarios/mqtt_lossy_clients.toml',
  'scenarios/mqtt_node_loss.toml', 'scenarios/mqtt_partitions.toml', 'scenarios/mqtt_stored_queues.toml',
  'scenarios/mqtt_swept_rows.toml')
tests = files('tests/decision_test.cpp', 'tests/filters_test.cpp', 'tests/packets_test.cpp')
