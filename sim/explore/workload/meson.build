# A workload that chooses its requests during the run.
sim_sources += files(
  'body_generator.cpp', 'domain_tracker.cpp', 'live_workload.cpp', 'pattern_text.cpp', 'value_pool.cpp',
)
