# What all connections to message brokers share. A broker's own folder adds a sink or a source.
connector_sources += files('headers.cpp', 'settings.cpp')
connector_sources += files(
  'inbound/command_sender.cpp', 'inbound/consumer.cpp', 'inbound/offset_tracker.cpp', 'inbound/record.cpp',
  'inbound/record_command.cpp', 'inbound/record_format.cpp', 'inbound/settings.cpp',
)
