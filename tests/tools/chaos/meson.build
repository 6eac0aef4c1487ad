tools_chaos_test = executable('tools_chaos_test', 'judgement_test.cpp', 'node_logs_test.cpp', 'schedule_test.cpp', 'traffic/shop_requests_test.cpp',
  'region/lost_commands_test.cpp', 'silences_test.cpp', 'policy_test.cpp', dependencies: [test_dep, own_dep, sim_dep, storage_dep])
test('tools_chaos', tools_chaos_test, suite: 'tools')
