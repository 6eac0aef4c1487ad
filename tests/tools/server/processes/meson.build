processes_test = executable('processes_test', 'child_process_test.cpp', 'reserved_port_test.cpp', dependencies: [test_dep, own_dep, http_dep])
test('processes', processes_test, suite: 'tools')
