admin_test = executable('admin_test', 'server_test.cpp', dependencies: [test_dep, links_dep])
test('admin', admin_test, suite: 'protocols/admin', timeout: 120)
