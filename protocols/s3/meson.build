# Backups in S3-compatible storage or in a folder.
connector_sources += files('archive.cpp', 'archive_chains.cpp', 'bucket.cpp', 'chain_writer.cpp', 'continuous.cpp',
  'folder_store.cpp', 'lost_history.cpp', 'prune_log.cpp', 'retention.cpp', 'schedule.cpp', 'settings.cpp', 'signature.cpp',
  'upload_request.cpp')

sources = files('protocol.cpp')
