project('bitvelocity', 'cpp',
  version: '0.2.0',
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

# As a part of somebody's project it is the platform alone: no shop, no `bv`, no tests. And quick, also while he debugs his own code.
alone = not meson.is_subproject()
tested = alone and get_option('tests')
if not alone
  add_project_arguments('-Wno-maybe-uninitialized', get_option('optimization') == '0' ? ['-O2', '-g1'] : [], language: 'cpp')
endif

if get_option('mutants')
  add_project_arguments('-DBV_MUTANTS', language: 'cpp')
endif

root_inc = include_directories('.')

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
spdlog_dep = dependency('spdlog')
fmt_dep = dependency('fmt')
toml_dep = dependency('tomlplusplus')
cli11_dep = dependency('CLI11')
xxhash_dep = dependency('libxxhash')
raft_dep = dependency('raft')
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
subdir('protocols/schema')
subdir('storage')
subdir('actors/replication')
subdir('actors/runtime')
subdir('sagas/engine')
subdir('actors/common')
subdir('sagas/processor')
subdir('protocols')
subdir('sim')
subdir('actors/domains')
subdir('tools/server/node')
subdir('tools/server/processes')
subdir('tools/cli/admin')
subdir('tools/server/lua/interpreter')
subdir('tools/cli/sim')
subdir('tools/repl/simulated')
subdir('tools/repl/terminal')
subdir('tools/server/lua/defined')
subdir('tools/repl/embedded')
subdir('tools/cli/client')
subdir('tools/cli/sdk')
subdir('tools/server/remote')
subdir('web')
subdir('tools/server/program')
subdir('tools/cli/bv')
subdir('include/bitvelocity')
subdir('tools/cli/library')

if alone
  subdir('tools/bench')
  subdir('tools/chaos')
  subdir('tools/cli/new')
  subdir('tools/cli/bv/own')
  bv = executable('bv', bv_sources, dependencies: [bv_program_dep, jemalloc_dep], install: true)
endif
if tested
  subdir('tests')
endif
