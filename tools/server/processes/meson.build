# `bv` nodes as processes of ours, for tools that start several.
processes_lib = static_library('processes', 'child_process.cpp', 'process_cluster.cpp', 'reserved_port.cpp',
  include_directories: root_inc, dependencies: [http_client_dep, cluster_links_dep, boost_dep])
processes_dep = declare_dependency(link_with: processes_lib, include_directories: root_inc,
  dependencies: [http_client_dep, cluster_links_dep])
