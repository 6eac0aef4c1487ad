# The generator comes first: the contracts below are made by it.
capnp = find_program('capnp')
capnpc_cpp = find_program('capnpc-c++')

# These contracts keep their released import path, /protocols/schema, which is also their name in stored data and in RPC.
# A link leads from there to this directory, in the source tree and in the build directory.
schema_imports = meson.project_source_root() / 'protocols/schema'
make_link = ['sh', '-c', 'mkdir -p "${1%/*}" && rm -rf "$1" && ln -s "$0" "$1"']
run_command(make_link, '../base/schema', meson.project_build_root() / 'protocols/schema', check: true)

released_paths = []
published_folders = ''
foreach line : fs.read(meson.project_source_root() / 'released_paths.txt').strip().split('\n')
  if not line.startswith('#')
    released_paths += [line.split()]
    published_folders += '{"@0@@2@", "@1@@2@"},\n'.format(line.split()[0], line.split()[1], line.endswith('.capnp') ? '' : '/')
  endif
endforeach
configure_file(input: 'published_folders.inc.in', output: 'published_folders.inc', configuration: {'rows': published_folders})

# Of the vocabulary and the common values, the headers are installed: others' contracts import them.
schema_installed = get_option('includedir') / 'bitvelocity/base/schema'
vocabulary = custom_target('bv.capnp', input: 'bv.capnp', output: ['bv.capnp.h', 'bv.capnp.c++'], install: true, install_dir: [schema_installed, false],
  command: [capnp, 'compile', '-I', meson.project_source_root(), '--src-prefix=' + meson.project_source_root(),
            '-oc++:' + meson.project_build_root(), schema_imports / '@PLAINNAME@'])

subdir('generator')

# What every contract is compiled with; the five files land beside the build folder's image of the .capnp.
compile_contract = [capnp, 'compile', '-I', meson.project_source_root(),
  '--src-prefix=' + meson.project_source_root(), '-oc++:' + meson.project_build_root(),
  '-o' + capnpc_bv.full_path() + ':' + meson.project_build_root()]
contract_command = compile_contract + '@INPUT@'
contract_outputs = ['@BASENAME@.capnp.h', '@BASENAME@.capnp.c++', '@BASENAME@.hpp', '@BASENAME@.wire.hpp', '@BASENAME@.cpp']

contract = {'output': contract_outputs, 'command': contract_command, 'depends': capnpc_bv, 'depend_files': files('bv.capnp')}

# For libraries with rules: they are told of an event that lacks its last fields. For that its numbers have no initializers; so that none is left to
# chance in one that is declared first and filled in later, the compiler clears them.
defined_events = ['-ftrivial-auto-var-init=zero']
whole_events = ['-Wmissing-field-initializers'] + defined_events

schema_generated = []
schema_generated += custom_target('common.capnp', input: 'common.capnp', output: contract_outputs,
  command: [compile_contract, schema_imports / '@PLAINNAME@'], depends: capnpc_bv, depend_files: 'bv.capnp',
  install: true, install_dir: [schema_installed, false, schema_installed, schema_installed, false])
subdir('replication')
subdir('cluster')
subdir('runtime')
subdir('sagas')

# Whoever compiles needs all contracts made before, and is compiled again only for those that it includes, which the compiler tells. So sources depend on one file
# that never changes, not on the headers.
schema_headers = [vocabulary[0]]
schema_sources = [vocabulary[1]]
foreach made : schema_generated
  schema_headers += [made[0], made[2], made[3]]
  schema_sources += [made[1], made[4]]
endforeach
touch_once = ['sh', '-c', 'test -e "$0" || : > "$0"', '@OUTPUT@']
contracts_made = custom_target('contracts-made', input: schema_headers, output: 'contracts_made.h', command: touch_once)

schema_sources += files(
  'contract.cpp', 'contract_builder.cpp', 'event_names.cpp', 'file_answer.cpp', 'message.cpp', 'nearest.cpp',
  'tombstone.cpp', 'type_builder.cpp', 'types.cpp', 'validation.cpp',
  'evolution/stored_meaning.cpp',
  'foreign/example.cpp', 'foreign/names.cpp', 'foreign/published_path.cpp',
  'json/envelope.cpp', 'json/json_read.cpp', 'json/json_tape.cpp', 'json/json_values.cpp',
  'json/json_write.cpp', 'json/made_ids.cpp',
  'restricted/personal.cpp', 'restricted/redaction.cpp',
  'tables/event_table.cpp',
  'openapi/openapi.cpp', 'openapi/openapi_fixed.cpp', 'openapi/openapi_inspection.cpp', 'openapi/openapi_runs.cpp',
  'openapi/openapi_types.cpp',
)
schema_lib = static_library('schema', base_sources, schema_sources, contracts_made, include_directories: root_inc,
  dependencies: [capnp_dep, fmt_dep, re2_dep, boost_dep, xxhash_dep, dependency('libcrypto')])
schema_dep = declare_dependency(link_with: schema_lib, include_directories: root_inc,
  sources: contracts_made, dependencies: [capnp_dep, fmt_dep, re2_dep])

# Schemas read from their text: the tests compare them with the released ones, `bv repl` makes some. `meson compile -C build refresh-golden` releases the present ones.
shared_contracts = configure_file(input: 'shared_contracts.cpp.in', output: 'shared_contracts.cpp',
  configuration: {'vocabulary': fs.read('bv.capnp'), 'common': fs.read('common.capnp')})
schema_compatibility_lib = static_library('schema_compatibility', 'evolution/compatibility.cpp', 'contract_files.cpp', shared_contracts, vocabulary[0],
  cpp_args: cold, include_directories: root_inc, dependencies: [capnp_dep, re2_dep])
schema_compatibility_dep = declare_dependency(link_with: schema_compatibility_lib,
  dependencies: [schema_dep, dependency('capnpc')])
run_target('refresh-golden', command: [find_program('golden/refresh.sh')])
