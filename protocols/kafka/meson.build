# Kafka connectors, on librdkafka.
connector_sources += files('assignment.cpp', 'client.cpp', 'dead_letter_writer.cpp', 'event_sink.cpp', 'group_member.cpp',
  'incoming_connector.cpp', 'partition_cursor.cpp', 'partition_monitor.cpp', 'producer.cpp', 'properties.cpp', 'settings.cpp',
  'token_source.cpp')
connector_needs += [dependency('rdkafka')]

sources = files('protocol.cpp')
