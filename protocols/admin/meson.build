# What operators make a running node do, over its Unix socket.
links_sources += files('conversation.cpp', 'server.cpp')

sources = files('protocol.cpp')
