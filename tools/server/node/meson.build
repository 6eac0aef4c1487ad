# The default config chooses no applications, because programs have different ones.
default_config = []
foreach line : fs.read('../../../deploy/examples/single.toml').split('\n')
  default_config += line.startswith('apps =') ? [] : [line]
endforeach
embedded_config = configure_file(
  input: 'embedded_config.cpp.in', output: 'embedded_config.cpp',
  configuration: {'config': '\n'.join(default_config)})

server_sources += files(
  'redaction/run_secrecy.cpp',
  'caretaker.cpp', 'open_files.cpp', 'running_node.cpp', 'running_node_serve.cpp', 'running_node_start.cpp',
  'running_node_check.cpp', 'spoken.cpp',
  'apps/app_agreement.cpp', 'data_folder/app_record.cpp', 'folder_check.cpp', 'apps/app_switch.cpp',
  'apps/reserved_names.cpp', 'apps/app_advice.cpp', 'apps/stored_entities.cpp',
  'cluster/cluster_progress.cpp', 'cluster/cluster_report.cpp', 'cluster/cluster_start.cpp', 'cluster/replica_setting.cpp',
  'cluster/placement_facts.cpp', 'placement/placement_meter.cpp', 'cluster/placement_report.cpp',
  'config/config.cpp', 'config/config_files.cpp', 'config/connector_checks.cpp', 'config/grant_warnings.cpp',
  'config/own_environment.cpp', 'config/program.cpp',
  'config/cluster_table.cpp', 'config/settings.cpp',
  'config/ignored_settings.cpp', 'config/setting_index.cpp', 'config/setting_rules.cpp',
  'config/shared_settings.cpp', 'config/spelling.cpp', 'config/value_text.cpp',
  'data_folder/drill.cpp', 'data_folder/exposure.cpp', 'data_folder/identity.cpp', 'data_folder/opening.cpp', 'data_folder/run_marker.cpp', 'data_folder/sample_data.cpp',
  'data_folder/contract_rollback.cpp', 'data_folder/outbound_checks.cpp', 'data_folder/stored_contracts.cpp',
  'operations/backup_operation.cpp', 'operations/cluster_operations.cpp', 'operations/config_reload.cpp',
  'operations/check_operation.cpp',
  'clock/clock_report.cpp', 'clock/jump_file.cpp',
  'operations/flight_operation.cpp', 'operations/read_models_operation.cpp', 'operations/reload_operation.cpp',
  'region/region_folder.cpp', 'region/region_health.cpp', 'region/region_host.cpp',
  'operations/region_operation.cpp',
  'doctor_facts.cpp', 'doctor/advice.cpp', 'doctor/diagnosis.cpp', 'operations/doctor_operation.cpp',
  'doctor/fact_collector.cpp', 'doctor/file_facts.cpp', 'doctor/history.cpp', 'doctor/node_facts.cpp',
  'encryption/key_usage.cpp', 'operations/reencrypt_operation.cpp',
  'usage/usage_history.cpp', 'usage/usage_meter.cpp', 'usage/usage_report.cpp',
  'telemetry/background_meter.cpp', 'telemetry/commit_meter.cpp', 'telemetry/flight_report.cpp',
  'telemetry/logging.cpp', 'telemetry/metrics.cpp', 'telemetry/metrics_page.cpp', 'telemetry/process_meter.cpp',
  'telemetry/readiness.cpp', 'telemetry/request_log.cpp',
)
server_sources += embedded_config
