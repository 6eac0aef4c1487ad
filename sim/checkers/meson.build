# The invariants: each judges a run by its observations alone, with code of its own.
sim_sources += files(
  'acknowledged_once.cpp', 'bounded_memory.cpp', 'checker.cpp', 'domain_book.cpp', 'entity_history.cpp',
  'last_state.cpp', 'linearizable.cpp', 'log_sound.cpp', 'money_conserved.cpp', 'one_state.cpp', 'public_invariants.cpp',
  'read_models.cpp', 'rejections.cpp', 'replicas.cpp', 'saga_book.cpp', 'saga_fold.cpp', 'sagas_end.cpp',
  'stale_is_committed.cpp', 'timers_fire.cpp',
  'schedules/fire_once.cpp', 'system/repeated_effect.cpp', 'system/replayed_system.cpp',
  'tracing/traces_connected.cpp',
)
