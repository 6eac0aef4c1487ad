kafka_modules = custom_target('kafka_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
test('e2e kafka example', python, args: files('example_test.py'), suite: 'e2e', env: broker_environment, depends: bv, timeout: 120)
kafka_test = {'suite': 'brokers', 'depends': [bv, kafka_modules], 'timeout': 900,
  'env': broker_environment + {'KAFKA_MODULES': meson.current_build_dir() / 'node_modules'}}
test('kafka outgoing', python, args: files('outgoing_test.py'), kwargs: kafka_test)
test('kafka incoming', python, args: files('incoming_test.py'), kwargs: kafka_test)
test('kafka positions', python, args: files('positions_test.py'), kwargs: kafka_test)
test('kafka oauth', python, args: files('oauth_test.py'), kwargs: kafka_test)
test('kafka tracing', python, args: files('tracing_test.py'), kwargs: kafka_test)
test('kafka records', python, args: files('records_test.py'), kwargs: kafka_test)
test('kafka faults', python, args: files('faults_test.py'), kwargs: kafka_test)
test('kafka retention', python, args: files('retention_test.py'), kwargs: kafka_test)
test('kafka operations', python, args: files('operations_test.py'), suite: 'brokers', depends: bv, timeout: 300,
  env: broker_environment + {'PYTHONPATH': broker_environment['PYTHONPATH'] + ':' + (meson.project_source_root() / 'tests/trade/webhooks')})
