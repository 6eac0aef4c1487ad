# Any aggregate over GraphQL.
subdir('graphiql')

graphql_lib = static_library('bv_graphql',
  'language/lexer.cpp', 'language/parser.cpp',
  'types/definitions.cpp', 'types/introspection.cpp', 'types/type_system.cpp',
  'checks/collector.cpp', 'checks/leaves.cpp', 'checks/merging.cpp', 'checks/validation.cpp', 'checks/values.cpp',
  'run/errors.cpp', 'run/execution.cpp', 'run/inputs.cpp', 'run/plan.cpp', 'run/writer.cpp',
  'contracts/data_types.cpp', 'contracts/entities.cpp', 'contracts/events.cpp', 'contracts/mutations.cpp', 'contracts/pages.cpp', 'contracts/queries.cpp',
  'contracts/served_schema.cpp',
  'endpoint.cpp', 'engine.cpp', 'event_stream.cpp', 'persisted.cpp', 'request.cpp', 'service.cpp', 'shelf.cpp', 'socket.cpp',
  link_with: graphiql_lib, include_directories: root_inc, dependencies: [typed_dep, websocket_dep])
graphql_dep = declare_dependency(link_with: graphql_lib, include_directories: root_inc, dependencies: [typed_dep, websocket_dep])

sources = files('protocol.cpp')
needs = graphql_dep
