test('e2e telemetry_test', python, args: files('e2e/telemetry_test.py'), suite: ['e2e', 'app/devices'], timeout: 180, kwargs: e2e_test)
test('e2e unsubscribe_test', python, args: files('e2e/unsubscribe_test.py'), suite: ['e2e', 'app/devices'], timeout: 240, kwargs: e2e_test)
test('e2e telemetry_kills_test', python, args: files('e2e/telemetry_kills_test.py'),
  suite: ['e2e', 'rounds', 'long-rounds', 'app/devices'], timeout: 600, kwargs: e2e_test)
influxdb_modules = custom_target('influxdb_modules', kwargs: npm_modules, input: ['e2e/influxdb/package.json', 'e2e/influxdb/package-lock.json'])
helper_folders = []
foreach folder : ['e2e', 'e2e/mistakes', 'observability', 'trade/webhooks']
  helper_folders += meson.project_source_root() / 'tests' / folder
endforeach
with_helpers = e2e_environment + {'PYTHONPATH': ':'.join(helper_folders)}
test('e2e telemetry_clients_test', python, args: files('e2e/telemetry_clients_test.py'), suite: ['e2e', 'app/devices'], timeout: 180,
  env: with_helpers + {'NODE_MODULES': meson.current_build_dir() / 'node_modules'}, depends: [bv, influxdb_modules])
test('e2e telemetry_disk_test', python, args: files('e2e/telemetry_disk_test.py'), suite: 'soak', timeout: 1800,
  env: with_helpers + {'BV_COMPACT': compact.full_path()}, depends: [bv, compact])
test('observability remote_read_test', python, args: files('e2e/remote_read_test.py'), suite: 'observability', timeout: 180,
  env: with_helpers, depends: bv)
foreach name, suites : {'web/devices_geometry': [], 'web/devices': ['browser']}
  test('web ' + fs.name(name), node, args: [web_runner, files(name + '_test.ts')], suite: web_suites + suites + 'app/devices', kwargs: web_test)
endforeach
if has_shop
  test('e2e devices_test', python, args: files('e2e/devices_test.py'), suite: ['e2e', 'app/devices'], timeout: 120, kwargs: e2e_test)
  test('e2e device_certificates_test', python, args: files('e2e/device_certificates_test.py'),
    suite: ['e2e', 'app/devices'], timeout: 120, kwargs: e2e_test)
  test('e2e devices_simulate_test', python, args: files('e2e/devices_simulate_test.py'),
    suite: ['e2e', 'answers', 'app/devices'], timeout: 180, kwargs: e2e_test)
endif
