# A node, and all that it can host.
server_sources = []
lua_sources = []
host_sources = []

subdir('node')
subdir('lua/interpreter')
subdir('lua/defined')
subdir('lua/testing')
subdir('remote')
subdir('program')
subdir('processes')

# The node links without the simulator, Lua and the applications, so that tools/first_order is built sooner.
node_needs = [region_dep, protocols_dep, app_catalog_dep, schema_compatibility_dep, spdlog_dep]
node_dep = declare_dependency(dependencies: node_needs,
  link_with: static_library('server', server_sources, cpp_args: compact, dependencies: [node_needs, toml_dep, prometheus_dep]))

# Hosts of domains that are not compiled in: Lua and remote handlers.
hosts_needs = [node_dep, domains_dep]
server_dep = declare_dependency(dependencies: hosts_needs,
  link_with: static_library('hosts', lua_sources, host_sources, dependencies: [hosts_needs, lua_dep]))
