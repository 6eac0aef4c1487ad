# TSan does not understand fences; a loop's queue has a lock, so nothing here needs Asio's.
http_args = get_option('b_sanitize').contains('thread') ? ['-DBOOST_ASIO_DISABLE_FENCED_BLOCK'] : []
# g++ 12 sees boost::optional uninitialized once sanitizers change what is inlined.
http_args += get_option('b_sanitize') == 'none' ? [] : ['-Wno-maybe-uninitialized']

http_sources += files(
  'early_server.cpp', 'endpoint.cpp', 'front.cpp', 'identity.cpp', 'negotiation.cpp', 'origin.cpp', 'reply.cpp',
  'route_table.cpp', 'server.cpp', 'settings.cpp', 'static_endpoint.cpp',
  'core/client_socket.cpp', 'core/core.cpp', 'core/kept_request.cpp', 'core/loop.cpp', 'core/mailbox.cpp',
  'core/message.cpp', 'core/problem.cpp', 'core/recipient.cpp', 'core/refusal.cpp', 'core/request_note.cpp',
  'core/stream.cpp', 'core/target.cpp',
  'core/http1/chunk_reader.cpp', 'core/http1/connection.cpp', 'core/http1/head.cpp', 'core/http1/outbox.cpp',
  'core/http1/request_reader.cpp',
  'core/http2/call.cpp', 'core/http2/connection.cpp',
  'packing/gzip.cpp', 'packing/packed_body.cpp', 'packing/snappy.cpp',
  'pages/assets.cpp',
  'typed/manual.cpp', 'typed/offered_command.cpp', 'typed/operation_counts.cpp', 'typed/reading.cpp',
)
subdir('embed')

sources = files('protocol.cpp')
