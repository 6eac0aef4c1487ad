# What happened in a run, its hash, and what people see of it.
subdir('page')
sim_sources += files(
  'fault_bands.cpp', 'render_html.cpp', 'render_json.cpp', 'render_text.cpp', 'time_text.cpp', 'trace.cpp',
  'visible_text.cpp',
)
sim_sources += page_parts
