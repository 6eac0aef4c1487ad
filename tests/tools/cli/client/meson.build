tools_client_test = executable('tools_client_test', 'analytics_export_test.cpp', 'client_commands_test.cpp', dependencies: [test_dep, own_dep, app_domains_dep])
test('tools_client', tools_client_test, suite: 'tools')
