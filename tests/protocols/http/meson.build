# Mirrors protocols/http. What the port does with whole requests is tried with the coupons of tests/protocols/rest.
http_test = executable('http_test',
  'core/core_test.cpp', 'core/problem_test.cpp', 'core/stream_test.cpp', 'core/target_test.cpp', 'core/watch_test.cpp',
  'core/http1/chunk_reader_test.cpp', 'core/http1/request_reader_test.cpp', 'core/http2/call_test.cpp', 'core/http2/connection_test.cpp',
  'early_server_test.cpp', 'front_test.cpp', 'negotiation_test.cpp', 'server_test.cpp',
  '../rest/fake_node.cpp', coupon_contracts,
  dependencies: [test_dep, http_dep, links_dep, boost_dep])
test('http', http_test, suite: 'protocols/http', timeout: 120)
