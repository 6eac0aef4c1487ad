# Mirrors protocols/rest; the contracts are the test's own, so that no aggregate can be known by name.
subdir('contracts')

rest_test = executable('rest_test',
  'batch_endpoint_test.cpp', 'command_endpoint_test.cpp', 'documents_test.cpp', 'event_feed_test.cpp', 'fake_node.cpp', 'log_endpoints_test.cpp',
  'scopes_test.cpp', 'state_endpoint_test.cpp', coupon_contracts,
  dependencies: [test_dep, http_dep, links_dep, boost_dep])
test('rest', rest_test, suite: 'protocols/http', timeout: 120)

subdir('clients')
