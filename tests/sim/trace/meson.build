sim_trace_tests = executable('sim_trace_test',
  'fault_bands_test.cpp', 'render_html_test.cpp', 'render_text_test.cpp', 'time_text_test.cpp', 'trace_test.cpp',
  dependencies: [test_dep, domains_dep, sim_dep, boost_dep])
test('sim_trace', sim_trace_tests, suite: 'sim/trace')
page_dump = executable('sim_page_dump', 'page_dump.cpp', dependencies: [sim_dep])
test('sim page', import('python').find_installation('python3'), suite: 'sim/trace',
  args: [files('page_test.py'), page_dump, find_program('node').full_path()])
