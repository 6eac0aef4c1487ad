# The command line. The root comes to sdk/ earlier: the pages need it.
cli_sources = []

subdir('client')
subdir('admin')
subdir('maintenance')
subdir('region')
subdir('dev')
subdir('sim')
subdir('sagas')
subdir('analytics')
subdir('handler_sdk')
subdir('bv')

cli_needs = [server_dep, sim_dep, sdk_dep, cli11_dep]
cli_dep = declare_dependency(dependencies: cli_needs, link_with: static_library('cli', repl_sources, cli_sources,
  cpp_args: compact, dependencies: [cli_needs, dependency('libedit')]))

subdir('library')
