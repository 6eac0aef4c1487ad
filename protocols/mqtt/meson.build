# MQTT's sockets, permissions and topic services. The broker itself is in protocols/mqtt/domain.
mqtt_sources = files(
  'authenticator.cpp', 'client_query.cpp', 'event_topics.cpp', 'request_topics.cpp', 'server_thread.cpp', 'service.cpp',
  'socket_loop.cpp', 'tcp_listener.cpp', 'topic_service.cpp', 'websocket_endpoint.cpp',
)

sources = files('protocol.cpp')
