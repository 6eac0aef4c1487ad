# Mirrors protocols/http. What the port does with whole requests is tried with the coupons of tests/protocols/rest.
unit_tests += {'http': {'program': 'http', 'suite': 'protocols/http', 'timeout': 120,
  'sources': files('core/core_test.cpp', 'core/problem_test.cpp', 'core/stream_test.cpp', 'core/target_test.cpp', 'core/watch_test.cpp',
    'core/http1/chunk_reader_test.cpp', 'core/http1/request_reader_test.cpp', 'core/http2/call_test.cpp',
    'core/http2/connection_test.cpp', 'early_server_test.cpp', 'front_test.cpp', 'negotiation_test.cpp', 'server_test.cpp')}}
