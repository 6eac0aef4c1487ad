# The delivery mechanism with both of its users, incoming records, and the parts of adapters that need no broker.
unit_tests += {'connector_protocols': {'program': 'protocols', 'suite': 'protocols/connector', 'timeout': 240,
  'sources': files('entity/entity_link_test.cpp', 'outbound/outgoing_connector_test.cpp', '../webhook/courier/courier_test.cpp',
    'outbound/producer_spans_test.cpp', '../webhook/roster_test.cpp', '../amqp/frames_test.cpp', '../amqp/topology_test.cpp',
    'outbound/stored_position_test.cpp', '../kafka/partition_cursor_test.cpp',
    '../postgres/statements_test.cpp', '../../../actors/shared/soap/tests/faults_test.cpp',
    '../../../actors/shared/soap/tests/gateway_test.cpp', '../xml/xml_test.cpp', '../s3/archive_test.cpp', '../s3/bucket_test.cpp',
    '../s3/continuous_test.cpp', '../s3/folder_store_test.cpp',
    '../s3/retention_test.cpp', '../s3/schedule_test.cpp', '../s3/settings_test.cpp', '../s3/signature_test.cpp'),
  'with_shop': files('outbound/envelopes_test.cpp', 'inbound/consumer_test.cpp', 'inbound/record_command_test.cpp',
    '../../../actors/shared/soap/tests/client_test.cpp', '../../../actors/shop/commerce/tests/sagas/shop_world.cpp')}}
