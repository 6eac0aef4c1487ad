# What the application adds to HTTP, MQTT and authentication.
adapter_sources += files(
  'credential_routes.cpp', 'device_credentials.cpp', 'device_secrets.cpp', 'protocol.cpp', 'twin_deltas.cpp', 'twin_patches.cpp',
  'telemetry/endpoints.cpp', 'telemetry/protocol.cpp', 'telemetry/remote_read.cpp', 'telemetry/telemetry_topics.cpp',
)

# Every point passes through these files.
hot_adapter_sources += files(
  'telemetry/checking_sink.cpp', 'telemetry/ingestor.cpp',
  'telemetry/formats/json_fields.cpp', 'telemetry/formats/json_records.cpp', 'telemetry/formats/line_protocol.cpp',
  'telemetry/formats/payload.cpp', 'telemetry/formats/point_writer.cpp', 'telemetry/formats/profile_message.cpp',
  'telemetry/formats/profiles.cpp', 'telemetry/formats/senml.cpp', 'telemetry/formats/values.cpp',
)

adapter_tests += {'ingestion': files(
  'telemetry/tests/checking_sink_test.cpp', 'telemetry/tests/remote_read_test.cpp', 'telemetry/tests/formats/json_records_test.cpp',
  'telemetry/tests/formats/line_protocol_test.cpp', 'telemetry/tests/formats/payload_test.cpp',
  'telemetry/tests/formats/profiles_test.cpp', 'telemetry/tests/formats/senml_test.cpp',
)}
