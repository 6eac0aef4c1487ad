# Tests against Prometheus and other real tools. The suite `observability` is a slow group.
observability_environment = {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1',
  'PYTHONPATH': (meson.project_source_root() / 'tests/e2e') + ':' + meson.current_source_dir()}

foreach name : ['k6_test', 'burn_rate_test']
  test('load ' + name, python, args: files(name + '.py'), suite: 'observability', env: observability_environment, depends: bv, timeout: 900)
endforeach
# No timeout here: the test derives its own from BV_SOAK_MINUTES.
test('load soak_test', python, args: files('soak_test.py'), suite: 'soak', env: observability_environment, depends: bv, timeout: 0)

grafana_modules = custom_target('grafana_modules', kwargs: npm_modules,
  input: ['../../deploy/grafana/package.json', '../../deploy/grafana/package-lock.json'])
grafana_packages = meson.current_build_dir() / 'node_modules'
test('dashboard_files_test', python, args: [files('dashboard_files_test.py'), node.full_path(), grafana_packages], depends: grafana_modules,
  suite: 'tidy', timeout: 300)

full_cluster_path = [observability_environment['PYTHONPATH'], meson.project_source_root() / 'tests/brokers/kafka',
  meson.project_source_root() / 'tests/trade/webhooks']
foreach name : ['dashboards_test', 'runbooks_test']
  test('observability ' + name, python, args: files(name + '.py'), env: observability_environment + {'PYTHONPATH': ':'.join(full_cluster_path)},
    depends: bv, suite: 'observability', timeout: 900)
endforeach
