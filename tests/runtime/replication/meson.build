unit_tests += {'replication': {'program': 'runtime', 'suite': 'runtime/replication', 'timeout': 300,
  'sources': files('cluster.cpp', 'copy_limits_test.cpp', 'faults_test.cpp', 'log_repair_test.cpp', 'membership_test.cpp', 'parts_test.cpp',
    'dropped_log_test.cpp',
    'raft_group_rest_test.cpp', 'raft_group_test.cpp', 'libraft/libraft_consensus_test.cpp', 'libraft/libraft_convert_test.cpp')}}
