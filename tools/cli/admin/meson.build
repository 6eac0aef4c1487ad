# `bv admin`: what operators do to certificates, to a running node, and to its backups.
cli_sources += files(
  'admin_client.cpp', 'answers.cpp', 'backup_command.cpp', 'ca_command.cpp', 'cluster_command.cpp',
  'clock_command.cpp',
  'decrypt_command.cpp', 'flight_command.cpp', 'progress_line.cpp', 'read_models_command.cpp', 'reload_command.cpp', 'remote_backups.cpp',
  'time_line.cpp', 'usage_command.cpp',
)
