# One-shot commands of `bv` that ask a node: ask, get, events, sagas, deadletters, access why, audit.
cli_sources += files(
  'audit_commands.cpp', 'connection.cpp', 'dev_marker.cpp', 'entity_commands.cpp', 'events_command.cpp', 'login.cpp',
  'saga_commands.cpp', 'saga_timeline.cpp', 'why_commands.cpp',
)
cli_sources += files('connector_commands.cpp', 'schedule_commands.cpp')
