processor_tests = executable('processor_test', 'authorization_test.cpp', 'mock_test.cpp', dependencies: [test_dep, sagas_dep])
test('processor', processor_tests, suite: 'sagas/processor')
