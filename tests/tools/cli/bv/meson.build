bv_manual_test = executable('bv_manual_test', ['manual_test.cpp', 'service_report_test.cpp', 'wrong_command_test.cpp'], dependencies: [test_dep, cli_dep])
test('bv_manual', bv_manual_test, suite: 'tools')
