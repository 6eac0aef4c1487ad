tools_node_test = executable('tools_node_test', [
  'caretaker_test.cpp', 'spoken_test.cpp',
  'cluster/cluster_report_test.cpp',
  'config/amqp_config_test.cpp', 'config/config_files_test.cpp', 'config/config_test.cpp', 'config/kafka_config_test.cpp',
  'config/postgres_config_test.cpp', 'config/region_config_test.cpp', 'config/services_config_test.cpp', 'config/tracing_config_test.cpp',
  '../../../protocols/tracing/otlp_test.cpp', '../../../protocols/tracing/zipkin_test.cpp',
  'data_folder/exposure_test.cpp',
  'data_folder/run_marker_test.cpp', 'data_folder/sample_data_test.cpp',
  'operations/backup_operation_test.cpp', 'operations/reload_operation_test.cpp',
  'region/region_folder_test.cpp', 'region/region_health_test.cpp',
  'telemetry/background_meter_test.cpp', 'telemetry/commit_meter_test.cpp', 'telemetry/logging_test.cpp',
  'telemetry/metrics_page_test.cpp', 'telemetry/metrics_test.cpp', 'telemetry/readiness_test.cpp',
  'telemetry/request_log_test.cpp', 'data_folder/stored_contracts_test.cpp'],
  dependencies: [test_dep, own_dep, links_dep, schema_compatibility_dep])
test('tools_node', tools_node_test, suite: 'tools')
