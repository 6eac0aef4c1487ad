# Any aggregate over HTTP: its routes, the generic ones, events, OpenAPI.
subdir('docs')
embedded_files += rest_docs
http_sources += files(
  'batch_endpoint.cpp', 'command_endpoint.cpp', 'documents.cpp', 'event_feed.cpp', 'inspection_endpoints.cpp',
  'log_endpoints.cpp', 'parameters.cpp', 'read_model_endpoints.cpp', 'run_endpoints.cpp', 'run_stream.cpp',
  'service.cpp', 'state_endpoint.cpp',
)

sources = files('protocol.cpp')
