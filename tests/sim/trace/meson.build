unit_tests += {'sim_trace': {'program': 'sim', 'suite': 'sim/trace',
  'sources': files('fault_bands_test.cpp', 'render_html_test.cpp', 'render_text_test.cpp', 'time_text_test.cpp', 'trace_test.cpp')}}
page_dump = executable('sim_page_dump', 'page_dump.cpp', dependencies: [sim_dep])
test('sim page', import('python').find_installation('python3'), suite: 'sim/trace',
  args: [files('page_test.py'), page_dump, find_program('node').full_path()])
