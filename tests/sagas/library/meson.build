board_contract = custom_target('board.capnp', input: 'board.capnp', kwargs: contract)
library_test = executable('library_test',
  'by_name_test.cpp', 'dispatch_test.cpp', 'json_text_test.cpp', 'workflow_test.cpp',
  'saga_test.cpp', 'stamp_test.cpp', 'system_invariant_test.cpp', 'text_test.cpp', 'view_test.cpp',
  'schedule_test.cpp', 'workflow_resume_test.cpp', 'window_test.cpp',
  '../../runtime/counter.cpp', '../../runtime/shard_world.cpp', board_contract, counter_contract,
  dependencies: [test_dep, public_api_dep, sim_dep, caf_dep])
test('library', library_test, suite: 'sagas/library', timeout: 120)
