board_contract = custom_target('board.capnp', input: 'board.capnp', kwargs: contract)
unit_tests += {'library': {'program': 'sagas', 'suite': 'sagas/library', 'timeout': 120,
  'sources': files('by_name_test.cpp', 'dispatch_test.cpp', 'json_text_test.cpp', 'workflow_test.cpp', 'saga_test.cpp', 'stamp_test.cpp',
    'system_invariant_test.cpp', 'text_test.cpp', 'view_test.cpp', 'schedule_test.cpp', 'workflow_resume_test.cpp', 'window_test.cpp',
    '../../runtime/counter.cpp', '../../runtime/shard_world.cpp')}}
