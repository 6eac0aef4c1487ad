repl_session_test = executable('repl_session_test', 'pretend_node.cpp', 'sandbox/patterns_test.cpp', 'sandbox/sandbox_test.cpp', 'session_test.cpp', 'values_test.cpp', 'values/helpers_test.cpp',
  dependencies: [test_dep, lua_host_dep, app_domains_dep, lua_dep])
test('repl_session', repl_session_test, suite: 'tools')
