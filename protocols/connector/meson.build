# What all connections to message brokers share. A broker's own folder adds a sink or a source.
connector_sources += files('headers.cpp', 'settings.cpp')
