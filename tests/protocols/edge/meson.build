unit_tests += {'edge': {'program': 'http', 'suite': 'protocols/edge',
  'sources': files('addresses_test.cpp', 'cluster_json_test.cpp', 'descriptors_test.cpp', 'listening_socket_test.cpp',
    'principal_test.cpp', 'worker_pool_test.cpp', 'shares/bulkhead_test.cpp', 'door/credentials_test.cpp', 'door/limit_settings_test.cpp', 'door/throttle_test.cpp',
    'door/guard_members_test.cpp', 'live/signal_table_test.cpp', 'members/member_index_test.cpp', 'members/stream_membership_test.cpp',
    'redaction/retraction_index_test.cpp', 'spans/span_exchange_test.cpp', 'spans/request_span_test.cpp'),
  'with_shop': files('door/guard_test.cpp', 'shares/reading_room_test.cpp',
    'door/sealed_node_test.cpp', 'live/pending_signal_test.cpp', 'live/audience_test.cpp',
    'policy/policies_test.cpp')}}
