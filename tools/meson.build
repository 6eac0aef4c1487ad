own_sources = []  # of what `bv` has and other programs on the platform do not

if alone and 'shop' in included_apps
  subdir('connector_sim')
endif
subdir('server')
subdir('repl')
subdir('cli')

if alone
  if 'shop' in included_apps
    subdir('chaos')
    subdir('first_order')
  endif
  subdir('bench')
  subdir('cli/new')
  subdir('cli/bv/own')
  if get_option('b_sanitize') == 'thread'
    bv_sources += files('sanitizers/c11_threads.cpp', 'sanitizers/early_symbols.cpp')
  endif

  own_needs = [cli_dep, domains_dep]
  own_dep = declare_dependency(dependencies: own_needs,
    link_with: static_library('own', bench_sources, own_sources, cpp_args: http_args + cold + app_flags,
      dependencies: [own_needs, rocksdb_dep]))
endif
