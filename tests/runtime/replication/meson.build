test('replication', executable('replication_test',
  'cluster.cpp', 'faults_test.cpp', 'log_repair_test.cpp', 'membership_test.cpp', 'parts_test.cpp', 'raft_group_rest_test.cpp',
  'raft_group_test.cpp',
  'libraft/libraft_consensus_test.cpp', 'libraft/libraft_convert_test.cpp',
  include_directories: root_inc,
  dependencies: [test_dep, runtime_dep, sim_dep, raft_dep]),
  suite: 'runtime/replication', timeout: 300)
