# Frames by themselves, connections with an echo, and bv.v1 with the coupons of tests/protocols/rest.
unit_tests += {'websocket': {'program': 'http', 'suite': 'protocols/http', 'timeout': 120,
  'sources': files('connection_test.cpp', 'frames_test.cpp', 'handshake_test.cpp', 'session_test.cpp')}}
