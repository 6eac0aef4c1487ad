# HTTP/1.1 to others, in the clear or by TLS: for tools that wait, and for a node that must not.
links_sources += files(
  'answer_reader.cpp', 'authorities.cpp', 'channel.cpp', 'client.cpp', 'client_span.cpp', 'connection.cpp',
  'connector.cpp', 'dispatcher.cpp', 'guard.cpp', 'guarded_client.cpp',
)

sources = files('downloads.cpp', 'protocol.cpp')
