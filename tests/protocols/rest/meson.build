# Mirrors protocols/rest; the contracts are the test's own, so that no aggregate can be known by name.
subdir('contracts')

unit_tests += {'rest': {'program': 'http', 'suite': 'protocols/http', 'timeout': 120,
  'sources': files('batch_endpoint_test.cpp', 'command_endpoint_test.cpp', 'documents_test.cpp', 'event_feed_test.cpp', 'fake_node.cpp',
    'log_endpoints_test.cpp', 'scopes_test.cpp', 'state_endpoint_test.cpp')}}

subdir('clients')
