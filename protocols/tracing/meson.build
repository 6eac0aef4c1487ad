# Sends the node's spans to a collector, by OTLP/HTTP or in Zipkin's format.
sources = files('exporter.cpp', 'otlp.cpp', 'protocol.cpp', 'settings.cpp', 'standard_variables.cpp', 'zipkin.cpp')
