replication_lib = static_library('replication',
  'entry_cache.cpp', 'log_feed.cpp', 'log_repair.cpp', 'log_start.cpp', 'log_writer.cpp', 'raft_group.cpp', 'raft_group_rest.cpp',
  'raft_group_settle.cpp', 'raft_group_world.cpp', 'read_rounds.cpp', 'types.cpp',
  'libraft/libraft_consensus.cpp', 'libraft/libraft_convert.cpp', 'libraft/libraft_io.cpp', 'libraft/libraft_leading.cpp',
  'libraft/libraft_lost_leader.cpp', 'libraft/libraft_membership.cpp',
  include_directories: root_inc,
  dependencies: [schema_dep, storage_dep, raft_dep])
replication_dep = declare_dependency(link_with: replication_lib, include_directories: root_inc,
  dependencies: [schema_dep, storage_dep])
