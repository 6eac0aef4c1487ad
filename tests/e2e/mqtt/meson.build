mqtt_environment = {'BV_BINARY': bv.full_path(), 'BV_EARLIER_BINARY': bv_earlier.full_path(), 'PYTHONDONTWRITEBYTECODE': '1',
  'PYTHONPATH': meson.project_source_root() / 'tests/e2e', 'NODE_MODULES': meson.current_build_dir() / 'node_modules'}
foreach name, suites : {
  'contract_topics_test': [],
  'kill_rounds': ['rounds', 'long-rounds'],
  'limits_test': [],
  'messages_test': [],
  'nodes_test': [],
  'permissions_test': [],
  'reports_test': [],
  'served_wills_test': [],
  'sessions_test': [],
  'timers_test': [],
}
  test('mqtt ' + name, python, args: files(name + '.py'), suite: ['e2e'] + suites, env: mqtt_environment, depends: [bv, bv_earlier],
    timeout: name == 'kill_rounds' ? 900 : 300)
endforeach

# Debian's Python is the one that has Paho.
mqtt_modules = custom_target('mqtt_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
test('mqtt clients_test', find_program('/usr/bin/python3'), args: files('clients_test.py'), suite: ['e2e', 'answers'], env: mqtt_environment,
  depends: [bv, mqtt_modules], timeout: 300)
