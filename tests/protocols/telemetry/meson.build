subdir('formats')
test('ingestion', executable('ingestion_test', 'checking_sink_test.cpp', dependencies: [test_dep, ingestion_dep, http_dep]),
  suite: 'protocols/telemetry')
