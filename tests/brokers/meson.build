# Connectors against brokers. The suite `brokers` is a slow group.
broker_environment = {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1',
  'PYTHONPATH': (meson.project_source_root() / 'tests/e2e') + ':' + meson.current_source_dir()}

subdir('amqp')
subdir('kafka')
