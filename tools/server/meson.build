# A node, and all that it can host.
server_sources = []
lua_sources = []

subdir('node')
subdir('lua/interpreter')
subdir('lua/defined')
subdir('remote')
subdir('program')
subdir('processes')

lua_host_needs = [sagas_dep, sim_dep, client_dep, schema_compatibility_dep, boost_dep]
lua_host_dep = declare_dependency(dependencies: lua_host_needs,
  link_with: static_library('lua_host', lua_sources, include_directories: public_inc, dependencies: [lua_host_needs, lua_dep]))

server_needs = [region_dep, lua_host_dep, domains_dep, spdlog_dep]
server_dep = declare_dependency(dependencies: server_needs,
  link_with: static_library('server', server_sources, cpp_args: cold, dependencies: [server_needs, toml_dep, prometheus_dep]))
