tools_admin_test = executable('tools_admin_test', 'progress_line_test.cpp', 'time_line_test.cpp', dependencies: [test_dep, cli_dep, boost_dep])
test('tools_admin', tools_admin_test, suite: 'tools')
