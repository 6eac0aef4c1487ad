# What every program on the platform speaks.
platform_needs = [tools_node_dep, protocols_dep, web_files_dep, remote_dep, repl_embedded_dep]
platform_dep = declare_dependency(dependencies: platform_needs,
  link_with: static_library('platform', 'platform.cpp', include_directories: root_inc, dependencies: platform_needs))

# The one of this repository.
whole_program_dep = declare_dependency(dependencies: [platform_dep, domains_dep],
  link_with: static_library('whole_program', 'whole_program.cpp', include_directories: root_inc, dependencies: [platform_dep, domains_dep]))
