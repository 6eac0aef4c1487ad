# Connectors to RabbitMQ.
connector_sources += files('connection.cpp', 'dead_letter_publisher.cpp', 'frames.cpp', 'messages.cpp', 'settings.cpp', 'sink.cpp',
  'socket.cpp', 'source.cpp', 'topology.cpp')
connector_needs += [dependency('librabbitmq')]

sources = files('protocol.cpp')
