unit_tests += {'tools_chaos': {'program': 'tools', 'suite': 'tools',
  'with_shop': files('judgement_test.cpp', 'node_logs_test.cpp', 'schedule_test.cpp', 'traffic/shop_requests_test.cpp',
    'region/lost_commands_test.cpp', 'silences_test.cpp', 'policy_test.cpp')}}
