subdir('page')

# What happened in a run, its hash, and what people see of it.
sim_trace_lib = static_library('sim_trace',
  'fault_bands.cpp', 'render_html.cpp', 'render_json.cpp', 'render_text.cpp', 'time_text.cpp', 'trace.cpp', page_parts,
  include_directories: root_inc,
  dependencies: [schema_dep])

sim_trace_dep = declare_dependency(
  link_with: sim_trace_lib,
  include_directories: root_inc,
  dependencies: [schema_dep])
