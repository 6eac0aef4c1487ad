# The platform as others link it: bv::run(), the shared library, and what builds their contracts.
library_needs = [cli_dep]
public_lib = static_library('public', 'run.cpp', 'service_doubles.cpp', include_directories: [root_inc, public_inc], dependencies: library_needs)
public_dep = declare_dependency(link_with: public_lib, include_directories: [root_inc, public_inc], dependencies: library_needs)

# Beside sanitizers it would need their own libraries.
if get_option('b_sanitize') != 'none' and alone
  subdir_done()
endif

# Whole: what the headers declare. The rest comes as far as it is needed. Templates are compiled into whoever uses it, so each release has a name of its own.
platform_library = shared_library('bitvelocity', soversion: meson.project_version(), link_args: '-Wl,-Bsymbolic-functions',
  link_whole: [public_lib, processor_lib, sagas_lib, runtime_lib, schema_lib], dependencies: library_needs, install: true)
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
  # Links keep the import and include paths of earlier versions valid.
  released = meson.current_build_dir() / 'released'
  foreach from, to : {released: meson.project_source_root(), meson.project_build_root(): meson.project_build_root()}
    foreach paths : released_paths
      foreach old : [paths[2]] + (paths[1].startswith('protocols/') ? [paths[1]] : [])
        run_command(make_link, to / paths[0], from / old, check: true)
      endforeach
    endforeach
  endforeach
  foreach folder : ['runtime', 'runtime/common']
    run_command(make_link, meson.project_source_root() / folder, meson.project_build_root() / released_folders[folder], check: true)
  endforeach

  meson.override_dependency('bitvelocity', declare_dependency(link_with: platform_library, include_directories: [root_inc, public_inc],
    sources: [platform_contracts_made, app_contracts_made], compile_args: defined_events, dependencies: [jemalloc_dep, capnp_dep]))
  meson.override_find_program('capnpc-bv', capnpc_bv)
  meson.override_find_program('bv-build', configure_file(input: 'bv-build', output: 'bv-build-here',
    configuration: {'contracts': meson.project_source_root() + '\\n' + released}))
endif
