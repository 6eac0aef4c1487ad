# Any aggregate over GraphQL.
subdir('graphiql')
embedded_files += graphiql_assets
typed_sources += files(
  'endpoint.cpp', 'engine.cpp', 'event_stream.cpp', 'persisted.cpp', 'request.cpp', 'service.cpp', 'shelf.cpp',
  'socket.cpp',
  'checks/collector.cpp', 'checks/leaves.cpp', 'checks/merging.cpp', 'checks/validation.cpp', 'checks/values.cpp',
  'contracts/data_types.cpp', 'contracts/entities.cpp', 'contracts/events.cpp', 'contracts/mutations.cpp',
  'contracts/pages.cpp', 'contracts/queries.cpp', 'contracts/served_schema.cpp',
  'language/lexer.cpp', 'language/parser.cpp',
  'run/errors.cpp', 'run/execution.cpp', 'run/inputs.cpp', 'run/plan.cpp', 'run/writer.cpp',
  'types/definitions.cpp', 'types/introspection.cpp', 'types/type_system.cpp',
)

sources = files('protocol.cpp')
