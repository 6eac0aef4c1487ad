local_test = executable('local_test', 'socket_path_test.cpp', dependencies: [test_dep, client_dep])
test('local', local_test, suite: 'protocols/local')
