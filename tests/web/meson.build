web_test_modules = custom_target('web_test_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
web_tools = meson.current_build_dir() / 'node_modules'
# For the tests here and in actors/NAME/tests/web. The default group omits those that also have the suite `browser`.
web_runner = ['--test-reporter=spec', files('run.mjs'), bv, web_tools]
web_suites = ['e2e', 'answers']
web_test = {'depends': [bv, web_test_modules], 'timeout': 600}
if not has_all_apps
  subdir_done()
endif

test('web lint', python, args: [files('lint.py'), web_files.full_path() + '.p/tree', web_tools, grafana_packages],
  depends: [web_files, web_test_modules, grafana_modules], suite: 'tidy', timeout: 400)

foreach name : ['console', 'console_cluster', 'console_connectors', 'console_disk', 'console_entities', 'console_models', 'console_mqtt', 'console_regions',
                'console_sagas', 'console_schedules', 'console_simulator', 'console_tracing']
  test('web ' + name, node, args: [web_runner, files(name + '_test.ts')], kwargs: web_test,
    suite: web_suites + (name in ['console', 'console_models'] ? [] : ['browser']))
endforeach
