# TSan does not understand fences; a loop's queue has a lock, so nothing here needs Asio's.
http_args = get_option('b_sanitize').contains('thread') ? ['-DBOOST_ASIO_DISABLE_FENCED_BLOCK'] : []
# g++ 12 sees boost::optional uninitialized once sanitizers change what is inlined.
http_args += get_option('b_sanitize') == 'none' ? [] : ['-Wno-maybe-uninitialized']

# Servers and clients read the same chunks.
http_chunks_dep = declare_dependency(include_directories: root_inc,
  link_with: static_library('http_chunks', 'core/http1/chunk_reader.cpp', include_directories: root_inc))

http_lib = static_library('bv_http',
  'core/client_socket.cpp', 'core/core.cpp', 'core/loop.cpp', 'core/mailbox.cpp', 'core/message.cpp', 'core/problem.cpp',
  'core/recipient.cpp', 'core/refusal.cpp', 'core/request_note.cpp', 'core/stream.cpp', 'core/target.cpp',
  'core/http1/connection.cpp', 'core/http1/head.cpp', 'core/http1/outbox.cpp', 'core/http1/request_reader.cpp',
  'core/http2/call.cpp', 'core/http2/connection.cpp',
  'early_server.cpp', 'endpoint.cpp', 'front.cpp', 'packing/gzip.cpp', 'identity.cpp', 'core/kept_request.cpp', 'negotiation.cpp', 'origin.cpp', 'packing/packed_body.cpp',
  'reply.cpp', 'route_table.cpp', 'server.cpp', 'settings.cpp', 'static_endpoint.cpp',
  cpp_args: http_args,
  cpp_pch: 'pch/http_pch.h',
  include_directories: root_inc,
  dependencies: [schema_dep, local_dep, edge_dep, runtime_dep, boost_dep, http_chunks_dep, tls_dep, nghttp2_dep, zlib_dep, threads_dep])

http_dep = declare_dependency(link_with: http_lib, include_directories: root_inc,
  dependencies: [schema_dep, edge_dep, runtime_dep, zlib_dep, threads_dep])

subdir('embed')
pages_dep = declare_dependency(dependencies: http_dep,
  link_with: static_library('bv_http_pages', 'pages/assets.cpp', include_directories: root_inc, dependencies: http_dep))

# For protocols that make types of their own of the contracts.
typed_dep = declare_dependency(dependencies: [pages_dep, schema_names_dep], link_with: static_library('bv_http_typed',
  'typed/manual.cpp', 'typed/offered_command.cpp', 'typed/operation_counts.cpp', 'typed/reading.cpp', include_directories: root_inc, dependencies: [pages_dep, schema_names_dep]))

sources = files('protocol.cpp')
needs = http_dep
