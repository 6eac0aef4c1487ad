# Unix sockets, for both ends, and the isolation of a drill.
client_sources += files('isolation.cpp', 'socket_path.cpp')
