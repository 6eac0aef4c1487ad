# Unix sockets, for both ends.
client_sources += files('socket_path.cpp')
