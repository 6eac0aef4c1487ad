# Kafka connectors, on librdkafka.
connector_sources += files('client.cpp', 'dead_letter_writer.cpp', 'event_sink.cpp', 'group_member.cpp',
  'incoming_connector.cpp', 'producer.cpp', 'properties.cpp', 'settings.cpp')
connector_needs += [dependency('rdkafka')]

sources = files('protocol.cpp')
