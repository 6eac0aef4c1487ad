test('telemetry formats', executable('telemetry_formats_test', 'json_records_test.cpp', 'line_protocol_test.cpp', 'payload_test.cpp',
  'profiles_test.cpp', 'senml_test.cpp', dependencies: [test_dep, telemetry_formats_dep]), suite: 'protocols/telemetry')
