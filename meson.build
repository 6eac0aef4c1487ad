project('bitvelocity', 'cpp',
  version: '0.4.0',
  meson_version: '>=1.0',
  default_options: ['cpp_std=c++20', 'warning_level=3', 'buildtype=debugoptimized',
                    'b_ndebug=false', 'b_pch=true'])

cpp = meson.get_compiler('cpp')
# -Wrestrict: g++ 12 sees overlaps in std::string that are not there (GCC bug 105651).
add_project_arguments('-Wno-missing-field-initializers', '-Wno-restrict', '-fno-omit-frame-pointer', language: 'cpp')
# Files are named in messages as in the tree, wherever that is: so ccache finds in one tree what another has compiled.
add_project_arguments('-fmacro-prefix-map=@0@/../='.format(meson.project_build_root()), language: 'cpp')
# Nobody replaces our functions at run time, so they may be inlined although the client library wants -fPIC. g++ needs a sixth less
# time if it collects its garbage only from 1 GB on.
add_project_arguments(cpp.get_supported_arguments('-fno-semantic-interposition', '--param=ggc-min-heapsize=1000000'), language: 'cpp')

# As a part of somebody's project it is the platform alone: no `bv`, no tests, and only the applications that -Dapps names.
# It is optimized even if that project is a debug build.
alone = not meson.is_subproject()
tested = alone and get_option('tests')
if not alone
  add_project_arguments('-Wno-maybe-uninitialized', get_option('optimization') == '0' ? ['-O2', '-g1'] : [], language: 'cpp')
endif

if get_option('mutants')
  add_project_arguments('-DBV_MUTANTS', language: 'cpp')
endif

subdir('tools/optimization')

root_inc = include_directories('.')
public_inc = include_directories('include')

# CAF, zint, doctest and RapidCheck ship no pkg-config file; tl::expected is headers only.
caf_dep = [cpp.find_library('caf_core')]
capnp_dep = dependency('capnp')
capnp_rpc_dep = dependency('capnp-rpc')
kj_tls_dep = dependency('kj-tls')
rocksdb_dep = dependency('rocksdb')
boost_dep = dependency('boost', version: '>=1.81', modules: ['json'])
openssl_dep = dependency('openssl')
nghttp2_dep = dependency('libnghttp2')
zlib_dep = dependency('zlib')
zstd_dep = dependency('libzstd')
spdlog_dep = dependency('spdlog')
fmt_dep = dependency('fmt')
toml_dep = dependency('tomlplusplus')
cli11_dep = dependency('CLI11')
xxhash_dep = dependency('libxxhash')
raft_dep = dependency('raft')
# The adapters correct the defects of exactly these versions (runtime/replication/libraft).
if raft_dep.version() not in ['0.15.0', '0.22.1']
  error('libraft ' + raft_dep.version() + ' is not supported. Use 0.15.0 (Debian 12) or 0.22.1 (Debian 13)')
endif
raft_has_steps = raft_dep.version() == '0.22.1'
re2_dep = dependency('re2')
icu_dep = [dependency('icu-uc'), dependency('icu-i18n')]
prometheus_dep = dependency('prometheus-cpp-core')
zint_dep = cpp.find_library('zint')
threads_dep = dependency('threads')
# Sanitizers bring an allocator of their own.
jemalloc_dep = get_option('b_sanitize') == 'none' ? dependency('jemalloc') : []
rapidcheck_dep = cpp.find_library('rapidcheck', required: tested)

fs = import('fs')

# Layer order: a folder may include only from those above it (tools/tidy checks it).
subdir('base')
subdir('base/schema')
subdir('storage')
subdir('runtime')
subdir('sagas')
subdir('sim')
subdir('protocols')
subdir('include/bitvelocity')
subdir('actors')
subdir('tools/cli/sdk')
subdir('protocols/web/bundle')
domains_dep = declare_dependency(link_with: apps_lib, dependencies: [apps_needs, web_files_dep])
subdir('tools')

if alone
  bv = executable('bv', bv_sources, cpp_args: cold, link_args: bv_link_args, dependencies: [own_dep, jemalloc_dep], install: true)
endif
if tested
  subdir('tests')
  foreach app, _ : {'shared': []} + applications
    if app in included_apps + 'shared' and fs.exists('actors' / app / 'tests/meson.build')
      subdir('actors' / app / 'tests')
    endif
  endforeach
endif
