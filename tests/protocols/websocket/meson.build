# Frames by themselves, connections with an echo, and bv.v1 with the coupons of tests/protocols/rest.
test('websocket', executable('websocket_test', 'connection_test.cpp', 'frames_test.cpp', 'handshake_test.cpp', 'session_test.cpp',
  '../rest/fake_node.cpp', coupon_contracts, dependencies: [test_dep, http_dep, boost_dep]),
  suite: 'protocols/http', timeout: 120)
