# Any aggregate over HTTP: its routes, the generic ones, events, OpenAPI.
subdir('docs')

rest_lib = static_library('bv_rest', 'batch_endpoint.cpp', 'command_endpoint.cpp', 'documents.cpp', 'event_feed.cpp',
  'inspection_endpoints.cpp', 'log_endpoints.cpp', 'parameters.cpp', 'service.cpp', 'state_endpoint.cpp', rest_docs,
  include_directories: root_inc, dependencies: pages_dep)
rest_dep = declare_dependency(link_with: rest_lib, include_directories: root_inc, dependencies: pages_dep)

sources = files('protocol.cpp')
needs = rest_dep
