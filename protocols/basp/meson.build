# CAF's middleman on Asio, and BASP over connections that the caller has established.
caf_net_sources += files('message_filter.cpp', 'middleman.cpp', 'session.cpp')
