# The export of spans. The suite `observability` is a slow group.
tracing_environment = {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1',
  'OTLP_MODULES': meson.current_build_dir() / 'node_modules',
  'PYTHONPATH': ':'.join([meson.project_source_root() / 'tests/e2e', meson.project_source_root() / 'tests/brokers/kafka',
    meson.project_source_root() / 'tests/trade/webhooks', meson.project_source_root() / 'tests/observability'])}
test('e2e tracing export', python, args: files('export_test.py'), suite: ['e2e', 'bare'], env: tracing_environment, depends: bv, timeout: 300)
if not has_all_apps
  subdir_done()
endif

otlp_modules = custom_target('otlp_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
test('tracing checkout', python, args: files('checkout_trace_test.py'), suite: 'observability', env: tracing_environment,
  depends: [bv, otlp_modules], timeout: 600)
test('tracing exemplars', python, args: files('exemplars_test.py'), suite: 'observability', env: tracing_environment,
  depends: bv, timeout: 300)
test('tracing failover', python, args: files('failover_trace_test.py'), suite: 'observability', depends: [bv, contract_elements],
  env: tracing_environment + {'BV_CONTRACT_ELEMENTS': contract_elements.full_path()}, timeout: 600)
