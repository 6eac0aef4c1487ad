mqtt_environment = {'BV_BINARY': bv.full_path(), 'BV_EARLIER_BINARY': bv_earlier.full_path(), 'PYTHONDONTWRITEBYTECODE': '1',
  'PYTHONPATH': meson.project_source_root() / 'tests/e2e', 'NODE_MODULES': meson.current_build_dir() / 'node_modules'}
foreach name, suites : {
  'contract_topics_test': ['bare'],
  'fleet_test': ['bare'],
  'kill_rounds': ['bare', 'rounds', 'long-rounds'],
  'limits_test': ['bare'],
  'messages_test': ['bare'],
  'nodes_test': ['bare'],
  'operate_test': ['bare'],
  'permissions_test': ['bare'],
  'released_broker_test': [],
  'reports_test': ['bare'],
  'served_wills_test': [],
  'sessions_test': ['bare'],
  'timers_test': ['bare'],
}
  if has_all_apps or 'bare' in suites
    test('mqtt ' + name, python, args: files(name + '.py'), suite: ['e2e'] + suites, env: mqtt_environment, depends: [bv, bv_earlier],
      timeout: name == 'kill_rounds' ? 900 : 300)
  endif
endforeach

# Debian's Python is the one that has Paho.
mqtt_modules = custom_target('mqtt_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
test('mqtt clients_test', debian_python, args: files('clients_test.py'), suite: ['e2e', 'answers', 'bare'], env: mqtt_environment,
  depends: [bv, mqtt_modules], timeout: 300)
