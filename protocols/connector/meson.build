# What all connections to message brokers share. A broker's own folder adds a sink or a source.
sources = files('node/protocol.cpp')

# Webhooks use these too.
access_sources += files(
  'delivery/delivery_worker.cpp', 'delivery/event_source.cpp', 'delivery/lane.cpp', 'delivery/start_points.cpp',
  'node/task_thread.cpp', 'outbound/lag.cpp',
)
connector_sources += files(
  'headers.cpp', 'poller.cpp', 'settings.cpp', 'node/erasure_report.cpp', 'node/service.cpp',
  'entity/entity_link.cpp', 'entity/incoming_status.cpp', 'entity/position_channel.cpp', 'entity/undeclared_watch.cpp',
  'outbound/envelopes.cpp', 'outbound/outgoing_connector.cpp', 'outbound/producer_spans.cpp', 'outbound/stored_position.cpp',
)
connector_sources += files(
  'inbound/command_sender.cpp', 'inbound/consumer.cpp', 'inbound/offset_tracker.cpp', 'inbound/record.cpp',
  'inbound/record_command.cpp', 'inbound/record_format.cpp', 'inbound/settings.cpp',
)
