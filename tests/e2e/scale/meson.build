# Clusters whose nodes hold only their own shards.
test('scale placement_test', python, args: files('placement_test.py'), suite: ['e2e', 'rounds'], depends: [bv, bv_earlier],
  env: e2e_environment, timeout: 1200)
test('e2e scale small_disks_test', python, args: files('small_disks_test.py'), suite: ['e2e', 'rounds', 'bare'], timeout: 900, kwargs: e2e_test)
if has_all_apps
  test('e2e scale rows_test', python, args: files('rows_test.py'), suite: 'e2e', timeout: 600, kwargs: e2e_test)
  tests_root = meson.project_source_root() / 'tests'
  growth_path = [tests_root / 'e2e', tests_root / 'brokers', tests_root / 'brokers/kafka', tests_root / 'trade/webhooks']
  test('e2e scale growth_test', python, args: files('growth_test.py'), suite: ['e2e', 'rounds'], depends: bv, timeout: 1200,
    env: e2e_environment + {'PYTHONPATH': ':'.join(growth_path)})
endif
foreach name : ['partial_backup_test', 'partial_region_test']
  test('scale ' + name, python, args: files(name + '.py'), suite: ['e2e', 'rounds'], depends: bv, env: e2e_environment, timeout: 1800)
endforeach
test('scale readers_test', python, args: files('readers_test.py'), suite: ['e2e', 'answers'], depends: bv, env: e2e_environment,
  timeout: 600)
