# The implementation of include/bitvelocity. Invariants are in sim/checkers, and bv::run() is in tools/cli/library.
library_sources = files(
  'calls.cpp', 'domain.cpp', 'json_text.cpp', 'memory_view.cpp', 'memory_workflow.cpp', 'picture.cpp', 'rows.cpp',
  'saga.cpp', 'schedule.cpp', 'stamp.cpp', 'text.cpp', 'view.cpp', 'workflow.cpp',
  'workflow_builder.cpp', 'workflow_results.cpp', 'window.cpp',
)
