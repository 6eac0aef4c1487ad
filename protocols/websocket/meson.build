# WebSocket on HTTP's port: its frames, and bv.v1 over them.
http_sources += files(
  'connection.cpp', 'deflate.cpp', 'frames.cpp', 'handshake.cpp', 'messages.cpp', 'opening.cpp', 'outlet.cpp',
  'service.cpp', 'session.cpp', 'subscription.cpp',
)

sources = files('protocol.cpp')
