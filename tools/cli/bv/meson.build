# The commands of every program on the platform.
cli_sources += files(
  'admin/ca_arguments.cpp',
  'access_commands.cpp', 'admin_command.cpp', 'client_commands.cpp', 'command_line.cpp', 'contracts_command.cpp',
  'manual_commands.cpp', 'node_command.cpp', 'one_shot.cpp', 'repl_command.cpp', 'sdk_commands.cpp',
  'sim_commands.cpp', 'simulation/apps_under_test.cpp', 'simulation/simulated_code.cpp', 'token_command.cpp',
  'connectors_command.cpp', 'schedules_command.cpp', 'apps/apps_option.cpp',
  'manual/man_page.cpp', 'manual/outline.cpp', 'manual/shell_completion.cpp', 'manual/wrong_command.cpp',
  'testing/test_command.cpp',
  'service/notify_socket.cpp', 'service/service_report.cpp',
  'mqtt_command.cpp',
)
