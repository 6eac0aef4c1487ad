replication_sources = files(
  'entry_cache.cpp', 'log_feed.cpp', 'log_repair.cpp', 'log_start.cpp', 'log_writer.cpp', 'raft_group.cpp',
  'raft_group_history.cpp',
  'raft_group_ranges.cpp', 'raft_group_rest.cpp', 'raft_group_settle.cpp', 'raft_group_world.cpp', 'read_rounds.cpp', 'types.cpp',
  'libraft/libraft_backoff.cpp', 'libraft/libraft_consensus.cpp', 'libraft/libraft_convert.cpp', 'libraft/libraft_lost_leader.cpp',
)
if raft_has_steps
  replication_sources += files('libraft/steps/step_consensus.cpp', 'libraft/steps/step_leading.cpp')
else
  replication_sources += files('libraft/callbacks/callback_consensus.cpp', 'libraft/callbacks/callback_entries.cpp',
    'libraft/callbacks/libraft_io.cpp', 'libraft/callbacks/libraft_leading.cpp', 'libraft/callbacks/libraft_membership.cpp')
endif
