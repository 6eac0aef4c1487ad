sagas_engine_lib = static_library('sagas_engine',
  'application.cpp', 'decide.cpp', 'definition.cpp', 'delivery.cpp', 'domain.cpp', 'engine.cpp', 'evolve.cpp', 'reaction.cpp',
  'saga_list.cpp', 'step_run.cpp', 'supervisor.cpp', 'supervisor_calls.cpp',
  'resilience/bulkhead.cpp', 'resilience/circuit_breaker.cpp', 'resilience/downstream.cpp', 'resilience/retry.cpp',
  'resilience/timer.cpp',
  cpp_args: whole_events, include_directories: root_inc,
  dependencies: [runtime_dep])
sagas_engine_dep = declare_dependency(link_with: sagas_engine_lib, include_directories: root_inc,
  dependencies: [runtime_dep])
