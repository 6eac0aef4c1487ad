# Tests against Prometheus and other real tools. The suite `observability` is a slow group.
observability_environment = {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1',
  'PYTHONPATH': (meson.project_source_root() / 'tests/e2e') + ':' + meson.current_source_dir()}
