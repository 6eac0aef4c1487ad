# Connectors in the simulator. No domain can hold this code, because it includes both the simulator and a protocol.
connector_scenarios = files(
  'scenarios/connector_database.toml', 'scenarios/connector_replay.toml',
  'scenarios/connector_node_loss.toml', 'scenarios/connector_rejections.toml', 'scenarios/connector_retention.toml',
)
own_sources += files(
  'applied_once.cpp', 'broker.cpp', 'connector_workload.cpp', 'node_tasks.cpp', 'playbook.cpp', 'sink_topic.cpp',
  'sink_database.cpp', 'source_topic.cpp', 'tables.cpp',
)
own_sources += custom_target('connector-scenarios', input: connector_scenarios, output: 'connector_scenarios.cpp',
  command: [embed_scenarios, '@OUTPUT@', 'connector_sim', '@INPUT@'])
