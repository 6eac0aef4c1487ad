# The platform as others link it: bv::run(), the shared library, and what builds their contracts.
library_needs = [cli_dep, identity_dep, webhooks_dep, connectors_dep, mqtt_dep, simulation_deps]
public_lib = static_library('public', 'run.cpp', 'service_doubles.cpp', include_directories: [root_inc, public_inc], dependencies: library_needs)
public_dep = declare_dependency(link_with: public_lib, include_directories: [root_inc, public_inc], dependencies: library_needs)

# Beside sanitizers it would need their own libraries.
if get_option('b_sanitize') != 'none' and alone
  subdir_done()
endif

# Whole: what the headers declare. The rest comes as far as it is needed. Templates are compiled into whoever uses it, so each release has a name of its own.
platform_library = shared_library('bitvelocity', soversion: meson.project_version(), link_args: '-Wl,-Bsymbolic-functions',
  link_whole: [public_lib, sagas_lib, runtime_lib, schema_lib], dependencies: library_needs, install: true)
import('pkgconfig').generate(name: 'bitvelocity', description: 'Durable actors and sagas', subdirs: ['.', 'bitvelocity'],
  libraries: ['-L${libdir}', '-lbitvelocity'], requires: ['jemalloc', 'capnp'], extra_cflags: defined_events)
install_data('bitvelocity.wrap', install_dir: get_option('datadir') / 'bitvelocity')

above = []
foreach folder : get_option('bindir').split('/')
  above += '..'
endforeach
configure_file(input: 'bv-build', output: 'bv-build', install_dir: get_option('bindir'),
  configuration: {'contracts': join_paths(above) / get_option('includedir') / 'bitvelocity'})

if not alone
  # Releases had these contracts below protocols/schema. Links keep those import paths and their headers valid.
  released = meson.current_build_dir() / 'released'
  domain_headers = []
  foreach old, domain : {'identity': 'identity', 'post': 'notifications', 'webhooks': 'webhooks'}
    domain_headers += get_variable(domain + '_dep').partial_dependency(sources: true)
    foreach from, to : {released: meson.project_source_root(), meson.project_build_root(): meson.project_build_root()}
      run_command('sh', '-c', 'mkdir -p "${1%/*}" && ln -sfn "$0" "$1"', to / 'actors/domains' / domain / 'contracts',
        from / 'protocols/schema' / old, check: true)
    endforeach
  endforeach

  meson.override_dependency('bitvelocity', declare_dependency(link_with: platform_library, include_directories: [root_inc, public_inc],
    sources: contracts_made, compile_args: defined_events, dependencies: [jemalloc_dep, capnp_dep, domain_headers]))
  meson.override_find_program('capnpc-bv', capnpc_bv)
  meson.override_find_program('bv-build', configure_file(input: 'bv-build', output: 'bv-build-here',
    configuration: {'contracts': meson.project_source_root() + '\\n' + released}))
endif
