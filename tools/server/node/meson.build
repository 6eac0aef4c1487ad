embedded_config = configure_file(
  input: 'embedded_config.cpp.in', output: 'embedded_config.cpp',
  configuration: {'config': fs.read('../../../deploy/examples/single.toml')})

tools_node = static_library('tools_node',
  'caretaker.cpp', 'open_files.cpp', 'running_node.cpp', 'running_node_serve.cpp', 'running_node_start.cpp', 'spoken.cpp',
  'cluster/cluster_progress.cpp', 'cluster/cluster_report.cpp', 'cluster/cluster_start.cpp',
  'config/config.cpp', 'config/program.cpp', 'config/config_files.cpp', 'data_folder/exposure.cpp', 'config/own_environment.cpp', 'config/settings.cpp',
  'data_folder/identity.cpp', 'data_folder/run_marker.cpp', 'data_folder/sample_data.cpp', 'data_folder/stored_contracts.cpp',
  'operations/backup_operation.cpp', 'operations/cluster_operations.cpp', 'operations/config_reload.cpp',
  'operations/flight_operation.cpp', 'operations/reload_operation.cpp',
  'telemetry/background_meter.cpp', 'telemetry/commit_meter.cpp', 'telemetry/flight_report.cpp', 'telemetry/logging.cpp', 'telemetry/metrics.cpp',
  'telemetry/metrics_page.cpp', 'telemetry/process_meter.cpp', 'telemetry/readiness.cpp', 'telemetry/request_log.cpp', embedded_config,
  include_directories: root_inc,
  dependencies: [processor_dep, stripe_dep, edge_dep, admin_dep, rpc_wire_dep, cluster_links_dep, boost_dep, toml_dep, spdlog_dep, fmt_dep, prometheus_dep])
tools_node_dep = declare_dependency(link_with: tools_node, include_directories: root_inc,
  dependencies: [processor_dep, edge_dep, admin_dep, rpc_local_dep, spdlog_dep, fmt_dep])
