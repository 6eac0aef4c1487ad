# The platform as others link it: what is behind include/bitvelocity, and what builds their contracts.
library_needs = [command_line_dep, identity_dep, webhooks_dep, sim_checkers_dep]
public_lib = static_library('public', 'invariant.cpp', 'run.cpp', 'view.cpp', include_directories: [root_inc, public_inc], dependencies: library_needs)
public_dep = declare_dependency(link_with: public_lib, include_directories: [root_inc, public_inc], dependencies: library_needs)

# Beside sanitizers it would need their own libraries.
if get_option('b_sanitize') != 'none' and alone
  subdir_done()
endif

# Whole: what the headers declare. The rest comes as far as it is needed. Templates are compiled into whoever uses it, so each release has a name of its own.
platform_library = shared_library('bitvelocity', soversion: meson.project_version(), link_args: '-Wl,-Bsymbolic-functions',
  link_whole: [public_lib, sagas_engine_lib, actors_common_lib, runtime_lib, schema_lib, base_lib], dependencies: library_needs, install: true)
import('pkgconfig').generate(name: 'bitvelocity', description: 'Durable actors and sagas', subdirs: ['.', 'bitvelocity'],
  libraries: ['-L${libdir}', '-lbitvelocity'], requires: ['jemalloc', 'capnp'], extra_cflags: defined_events)
install_data('bitvelocity.wrap', install_dir: get_option('datadir') / 'bitvelocity')

above = []
foreach folder : get_option('bindir').split('/')
  above += '..'
endforeach
configure_file(input: 'bv-build', output: 'bv-build', configuration: {'contracts': join_paths(above) / get_option('includedir') / 'bitvelocity'},
  install_dir: get_option('bindir'))

if not alone
  meson.override_dependency('bitvelocity', declare_dependency(link_with: platform_library, include_directories: [root_inc, public_inc],
    sources: contracts_made, compile_args: defined_events, dependencies: [jemalloc_dep, capnp_dep]))
  meson.override_find_program('capnpc-bv', capnpc_bv)
  meson.override_find_program('bv-build', configure_file(input: 'bv-build', output: 'bv-build-here', configuration: {'contracts': meson.project_source_root()}))
endif
