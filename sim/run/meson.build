# Clients and faults; one plan from its beginning to its verdict.
sim_sources += files(
  'client.cpp', 'fault_driver.cpp', 'json_field.cpp', 'judging.cpp', 'run.cpp', 'runner.cpp', 'scoreboard.cpp',
  'call_expectations.cpp', 'fault_driver_disasters.cpp', 'read_model_audit.cpp', 'runner_audits.cpp', 'timer_audit.cpp',
  'history_feeder.cpp', 'runner_regions.cpp', 'feedback/run_observer.cpp', 'feedback/state_tracker.cpp',
  'runner_reasons.cpp', 'mistakes/alarm_audit.cpp', 'runner_mistakes.cpp', 'mistakes/simulated_operator.cpp',
  'mistakes/simulated_operator_runbooks.cpp', 'partial/remote_read_audit.cpp',
)
