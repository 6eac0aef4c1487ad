unit_tests += {'sim_checkers': {'program': 'sim', 'suite': 'sim/checkers',
  'sources': files('saga_fold_test.cpp'),
  'with_shop': files('acknowledged_once_test.cpp', 'bounded_memory_test.cpp', 'checker_test.cpp', 'last_state_test.cpp',
    'linearizable_test.cpp', 'linearize_test.cpp', 'log_sound_test.cpp', 'one_state_test.cpp', 'read_models_test.cpp',
    'rejections_test.cpp', 'replicas_test.cpp', 'sagas_end_test.cpp', 'stale_is_committed_test.cpp', 'timers_fire_test.cpp',
    'schedules/fire_once_test.cpp', 'tracing/traces_connected_test.cpp')}}
