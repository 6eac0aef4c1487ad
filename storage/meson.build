storage_lib = static_library('storage',
  'batch.cpp', 'cached_table.cpp', 'file_cipher.cpp', 'history.cpp', 'memory_derived.cpp', 'memory_journal.cpp',
  'memory_state.cpp', 'memory_table.cpp', 'replay.cpp', 'store.cpp', 'table.cpp',
  'directory/opening_rules.cpp', 'offline/accept_loss.cpp', 'offline/inspect_directory.cpp',
  'rocks/files/directory_check.cpp', 'rocks/files/file_tracker.cpp', 'rocks/files/inventory.cpp',
  'backup/back_up.cpp', 'backup/digest_stream.cpp', 'backup/files.cpp', 'backup/manifest.cpp', 'backup/moments.cpp',
  'backup/restore_point.cpp',
  'backup/causes.cpp', 'backup/cursors.cpp', 'backup/epoch.cpp', 'digest/log_digest.cpp', 'digest/same_batch.cpp',
  'encryption/reencrypt.cpp',
  'backup/pace.cpp', 'backup/restore.cpp', 'backup/verify.cpp', 'backup/walk.cpp',
  'rocks/background_watch.cpp', 'rocks/derived_db.cpp', 'rocks/live_files.cpp', 'rocks/log_db.cpp', 'scan/scan_log.cpp', 'rocks/log_db_corruption.cpp', 'rocks/log_db_write.cpp',
  'rocks/options.cpp', 'rocks/rocks_derived.cpp', 'rocks/rocks_journal.cpp', 'rocks/rocks_journal_writer.cpp',
  'rocks/rocks_store.cpp', 'rocks/rocks_tables.cpp',
  'rocks/pruning.cpp', 'rocks/state_places.cpp', 'rocks/status.cpp', 'rocks/waypoints.cpp',
  'rocks/files/crc32c.cpp', 'rocks/files/data_folder.cpp', 'rocks/files/encrypted_files.cpp', 'rocks/files/file_system.cpp',
  'rocks/files/folder_lock.cpp', 'rocks/files/prewritten_wal.cpp', 'rocks/files/wal.cpp', 'rocks/memtable/memtable.cpp',
  include_directories: root_inc,
  dependencies: [schema_dep, rocksdb_dep, openssl_dep, xxhash_dep, threads_dep])

storage_dep = declare_dependency(
  link_with: storage_lib,
  include_directories: root_inc,
  dependencies: [schema_dep, threads_dep])
