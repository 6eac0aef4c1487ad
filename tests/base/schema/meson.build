subdir('fixtures')

unit_tests += {'schema': {'program': 'base', 'suite': 'base/schema',
  'sources': files('hostile_test.cpp', 'foreign/published_path_test.cpp', 'round_trip_test.cpp', 'valid_text_test.cpp',
    'evolution/compatibility_test.cpp', 'json/envelope_test.cpp', 'json/json_write_test.cpp', 'optional_scalar_test.cpp'),
  'with_shop': files('contract_test.cpp', 'event_names_test.cpp', 'evolution_test.cpp', 'generated_test.cpp', 'json/json_read_test.cpp',
    'openapi/openapi_test.cpp', 'tables/event_table_test.cpp')}}

# A third party's validators; they come from npm, pinned by package-lock.json.
if has_shop
  openapi_dump = executable('openapi_dump', 'openapi_dump.cpp', schema_fixtures, include_directories: root_inc,
    dependencies: [schema_dep, app_domains_dep])
  test('openapi', find_program('openapi/check.sh'), args: [openapi_dump, meson.current_build_dir() / 'openapi'],
    suite: 'base/schema', timeout: 180)
endif
test('generator', import('python').find_installation('python3'), suite: 'base/schema',
  args: [files('generator_test.py'), capnpc_bv, meson.project_source_root(), cpp.cmd_array(), whole_events])
