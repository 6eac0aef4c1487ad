unit_tests += {'cluster': {'program': 'protocols', 'suite': 'protocols/cluster', 'timeout': 120,
  'sources': files('address_test.cpp', 'link_actor_test.cpp', 'links_test.cpp', 'meanings_test.cpp', 'nodes.cpp', 'quiet_log_test.cpp',
    'refusals_test.cpp', 'renewal_test.cpp', 'stranger.cpp', 'strangers_test.cpp', 'certificates/certificates_test.cpp',
    'channel/frame_test.cpp', 'channel/introduction_test.cpp', 'channel/outbox_test.cpp', 'channel/tls_session_test.cpp')}}
