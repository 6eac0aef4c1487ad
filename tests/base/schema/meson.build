subdir('fixtures')

schema_test = executable('schema_test', schema_fixtures,
  'contract_test.cpp', 'event_names_test.cpp', 'evolution_test.cpp', 'generated_test.cpp', 'hostile_test.cpp',
  'foreign/published_path_test.cpp', 'round_trip_test.cpp', 'valid_text_test.cpp',
  'evolution/compatibility_test.cpp',
  'json/envelope_test.cpp', 'json/json_read_test.cpp', 'json/json_write_test.cpp',
  'openapi/openapi_test.cpp',
  'tables/event_table_test.cpp',
  include_directories: root_inc, dependencies: [schema_compatibility_dep, schema_dep, app_domains_dep, test_dep, boost_dep])
test('schema', schema_test, suite: 'base/schema')

# A third party's validators; they come from npm, pinned by package-lock.json.
openapi_dump = executable('openapi_dump', 'openapi_dump.cpp', schema_fixtures, include_directories: root_inc,
  dependencies: [schema_dep, app_domains_dep])
test('openapi', find_program('openapi/check.sh'), args: [openapi_dump, meson.current_build_dir() / 'openapi'],
  suite: 'base/schema', timeout: 180)
test('generator', import('python').find_installation('python3'), suite: 'base/schema',
  args: [files('generator_test.py'), capnpc_bv, meson.project_source_root(), cpp.cmd_array(), whole_events])
