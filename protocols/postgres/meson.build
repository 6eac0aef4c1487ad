# Events as tables of PostgreSQL, on libpq.
connector_sources += files('connection.cpp', 'eraser.cpp', 'personal_columns.cpp', 'settings.cpp', 'sink.cpp', 'statements.cpp',
  'table_writer.cpp', 'target_tables.cpp')
connector_needs += [dependency('libpq')]

sources = files('protocol.cpp')
