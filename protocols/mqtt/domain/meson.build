# The MQTT broker without its sockets, which protocols/mqtt adds.
aggregates = ['broker']
subdir('contracts')

mqtt_packet_sources = files('packets/decode.cpp', 'packets/encode.cpp', 'packets/topics.cpp', 'packets/wire.cpp')
sources = mqtt_packet_sources + files(
  'domain.cpp',
  'rules/session_store.cpp', 'rules/transition.cpp', 'rules/transition_deliveries.cpp', 'rules/transition_sessions.cpp',
  'server/batch_writer.cpp', 'server/connection.cpp', 'server/connection_deliver.cpp', 'server/connection_publish.cpp',
  'server/connection_session.cpp', 'server/connection_subscribe.cpp', 'server/log_follower.cpp', 'server/outbox.cpp',
  'server/queue_policy.cpp', 'server/router.cpp', 'server/server.cpp', 'server/tenant_broker.cpp',
)
sim_sources = files('sim/hosted_server.cpp', 'sim/mqtt_workload.cpp', 'sim/mutants.cpp', 'sim/playbook.cpp', 'sim/simulated_client.cpp')
scenarios = files('scenarios/mqtt_journal_gap.toml', 'scenarios/mqtt_lossy_clients.toml', 'scenarios/mqtt_node_loss.toml')
tests = files('tests/packets_test.cpp')
