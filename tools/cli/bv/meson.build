# What shell completion and man pages are made of; apart, so that its test links little.
bv_manual = static_library('bv_manual', 'manual/man_page.cpp', 'manual/outline.cpp', 'manual/shell_completion.cpp', 'manual/wrong_command.cpp', include_directories: root_inc, dependencies: [cli11_dep, schema_dep])
bv_manual_dep = declare_dependency(link_with: bv_manual, include_directories: root_inc, dependencies: [cli11_dep, schema_dep])

# What a node tells systemd.
bv_service_dep = declare_dependency(include_directories: root_inc, dependencies: schema_dep, link_with: static_library('bv_service',
  'service/notify_socket.cpp', 'service/service_report.cpp', include_directories: root_inc, dependencies: schema_dep))

# The commands of every program on the platform.
command_line_needs = [platform_dep, tools_admin_dep, tools_sim_dep, repl_embedded_dep, repl_simulated_dep, repl_terminal_dep, tools_client_dep,
  tools_connection_dep, sdk_commands_dep, bv_manual_dep, bv_service_dep]
command_line_dep = declare_dependency(dependencies: command_line_needs, link_with: static_library('command_line',
  'access_commands.cpp', 'admin_command.cpp', 'client_commands.cpp', 'command_line.cpp', 'contracts_command.cpp', 'manual_commands.cpp',
  'node_command.cpp', 'one_shot.cpp', 'repl_command.cpp', 'sim_commands.cpp', 'token_command.cpp',
  include_directories: root_inc, dependencies: command_line_needs))
