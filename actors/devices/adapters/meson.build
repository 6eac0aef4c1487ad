# What the application adds to HTTP, MQTT and authentication.
adapter_sources += files(
  'credential_routes.cpp', 'device_credentials.cpp', 'device_secrets.cpp', 'protocol.cpp', 'twin_deltas.cpp', 'twin_patches.cpp',
  'telemetry/endpoints.cpp', 'telemetry/protocol.cpp', 'telemetry/telemetry_topics.cpp',
)

# Every point passes through these files. tests/fuzz compiles the parsers again.
telemetry_formats_sources = []
foreach name : ['json_fields', 'json_records', 'line_protocol', 'payload', 'point_writer', 'profile_message', 'profiles', 'senml', 'values']
  telemetry_formats_sources += files('telemetry/formats' / name + '.cpp')
endforeach
hot_adapter_sources += telemetry_formats_sources + files('telemetry/checking_sink.cpp', 'telemetry/ingestor.cpp')

adapter_tests += {'ingestion': files(
  'telemetry/tests/checking_sink_test.cpp', 'telemetry/tests/formats/json_records_test.cpp',
  'telemetry/tests/formats/line_protocol_test.cpp', 'telemetry/tests/formats/payload_test.cpp',
  'telemetry/tests/formats/profiles_test.cpp', 'telemetry/tests/formats/senml_test.cpp',
)}
