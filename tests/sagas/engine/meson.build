# A saga's calls, answered by hand: the domains' tests use it too.
saga_world_dep = declare_dependency(dependencies: sagas_dep,
  link_with: static_library('saga_world', 'saga_world.cpp', include_directories: root_inc, dependencies: sagas_dep))

unit_tests += {'sagas_engine': {'program': 'sagas', 'suite': 'sagas/engine', 'timeout': 120,
  'sources': files('changed_code_test.cpp', 'reaction_test.cpp', 'core_test.cpp', 'delivery_test.cpp', 'policies_test.cpp',
    'saga_list_test.cpp', 'supervisor_crash_test.cpp', 'supervisor_test.cpp', 'supervisor_undo_test.cpp', 'waiting_test.cpp',
    'schedules/decide_test.cpp',
    'http/http_call_test.cpp', 'schedules/rule_test.cpp', 'supervisor/barrier_test.cpp', 'supervisor/saga_trace_test.cpp',
    'released_runs_test.cpp', 'signals_test.cpp', 'workflow_crash_test.cpp', 'workflow_loop_test.cpp', 'workflow_test.cpp',
    'workflow_children_test.cpp', 'workflow_faults_test.cpp', 'workflow_timeout_test.cpp',
    'supervisor/supervisor_code_test.cpp',
    'workflow/compensation_test.cpp', 'workflow/race_test.cpp', 'workflow/supervision_test.cpp', 'workflow/updates_test.cpp')}}
