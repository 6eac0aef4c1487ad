unit_tests += {'rpc': {'program': 'protocols', 'suite': 'protocols/rpc', 'timeout': 120,
  'sources': files('batched_stream_test.cpp', 'contract_nodes_test.cpp', 'event_loop_test.cpp', 'tls_test.cpp',
    'wire_compatibility_test.cpp', 'client/attempts_test.cpp', 'client/cluster_client_test.cpp',
    'client/json_client_test.cpp', 'client/remote_client_test.cpp',
    'local/client_gateway_test.cpp', 'local/local_client_test.cpp', 'local/log_follower_test.cpp', 'server/event_sender_test.cpp',
    'server/server_test.cpp')}}
