processes_test = executable('processes_test', 'child_process_test.cpp', 'reserved_port_test.cpp', dependencies: [test_dep, processes_dep, edge_dep])
test('processes', processes_test, suite: 'tools')
