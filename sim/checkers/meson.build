# The invariants: each judges a run by its observations alone, with code of its own.
sim_checkers_lib = static_library('sim_checkers',
  'acknowledged_once.cpp', 'bounded_memory.cpp', 'checker.cpp', 'domain_book.cpp', 'entity_history.cpp', 'last_state.cpp', 'linearizable.cpp',
  'log_sound.cpp', 'money_conserved.cpp', 'one_state.cpp', 'read_models.cpp', 'rejections.cpp', 'replicas.cpp', 'saga_book.cpp', 'saga_fold.cpp', 'sagas_end.cpp',
  'stale_is_committed.cpp', 'timers_fire.cpp',
  include_directories: root_inc,
  dependencies: [sim_plan_dep])

sim_checkers_dep = declare_dependency(link_with: sim_checkers_lib, include_directories: root_inc,
  dependencies: [sim_plan_dep])
