# Telemetry ingestion; formats/ has the parsers. Every point passes through this library, so it is not `cold`.
ingestion_needs = [platform_domains_dep, telemetry_formats_dep]
ingestion_dep = declare_dependency(dependencies: ingestion_needs,
  link_with: static_library('ingestion', 'checking_sink.cpp', 'ingestor.cpp', dependencies: ingestion_needs))

sources = files('endpoints.cpp', 'protocol.cpp')
needs = [ingestion_dep]
