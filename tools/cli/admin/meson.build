# `bv admin`: what operators do to certificates, to a running node, and to its backups.
tools_admin_lib = static_library('tools_admin',
  'admin_client.cpp', 'answers.cpp', 'backup_command.cpp', 'ca_command.cpp', 'cluster_command.cpp', 'flight_command.cpp', 'progress_line.cpp',
  'reload_command.cpp', 'time_line.cpp',
  include_directories: root_inc, dependencies: [tools_node_dep, protocols_dep, http_client_dep, cluster_links_dep, boost_dep])
tools_admin_dep = declare_dependency(link_with: tools_admin_lib, include_directories: root_inc,
  dependencies: [tools_node_dep, protocols_dep, cluster_links_dep])
