# The typed gateway actor for CAF programs.
caf_gateway_sources = files(
  'acceptor.cpp', 'connection.cpp', 'gateway_broker.cpp', 'request_handler.cpp', 'server.cpp', 'server_context.cpp',
  'subscription.cpp',
)
install_headers('caf_gateway.hpp', subdir: 'bitvelocity')

sources = files('protocol.cpp')
