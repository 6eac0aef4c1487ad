# WebSocket on HTTP's port: its frames, and bv.v1 over them.
websocket_lib = static_library('bv_websocket', 'connection.cpp', 'deflate.cpp', 'frames.cpp', 'handshake.cpp', 'messages.cpp', 'opening.cpp', 'outlet.cpp',
  'service.cpp', 'session.cpp', 'subscription.cpp',
  cpp_args: http_args, include_directories: root_inc, dependencies: [http_dep, boost_dep, tls_dep])
websocket_dep = declare_dependency(link_with: websocket_lib, include_directories: root_inc, dependencies: http_dep)

sources = files('protocol.cpp')
needs = websocket_dep
