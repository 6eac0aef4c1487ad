# Backups in S3-compatible storage.
connector_sources += files('archive.cpp', 'bucket.cpp', 'retention.cpp', 'schedule.cpp', 'settings.cpp', 'signature.cpp')

sources = files('protocol.cpp')
