crash_child = executable('storage_crash_child', 'rocks/crash_child.cpp',
  include_directories: root_inc, dependencies: storage_dep)

unit_tests += {'storage': {'program': 'storage', 'suite': 'storage', 'timeout': 300, 'depends': crash_child,
  'sources': files('batch_test.cpp', 'cached_table_test.cpp', 'derived_conformance_test.cpp', 'encryption/reencrypt_test.cpp', 'file_cipher_test.cpp',
    'journal_conformance_test.cpp', 'memory_store_test.cpp', 'table_conformance_test.cpp', 'backup/causes_test.cpp',
    'backup/cursors_test.cpp', 'backup/epoch_test.cpp', 'backup/back_up_test.cpp', 'backup/parts_test.cpp', 'backup/restore_test.cpp',
    'parts/gather_backup_test.cpp', 'parts/restore_part_test.cpp',
    'backup/restore_point_test.cpp', 'archive/chain_test.cpp', 'cursors/history_thinner_test.cpp',
    'backup/dropped_records_test.cpp', 'backup/verify_test.cpp', 'rocks/background_watch_test.cpp', 'rocks/crash_test.cpp', 'rocks/log_db_test.cpp',
    'rocks/rocks_journal_inline_test.cpp', 'rocks/rocks_journal_test.cpp', 'rocks/rocks_store_test.cpp',
    'compaction/block_test.cpp', 'compaction/ranges_test.cpp', 'rocks/compactor_test.cpp', 'rocks/drop_shard_test.cpp',
    'directory/opening_rules_test.cpp', 'usage/log_sample_test.cpp', 'rocks/files/inventory_test.cpp',
    'rocks/options_test.cpp',
    'rocks/memtable/memtable_test.cpp', 'rocks/files/crc32c_test.cpp', 'rocks/files/rewrite_test.cpp', 'rocks/files/wal_test.cpp')}}
