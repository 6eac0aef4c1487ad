# Events in the tools of analysts. The suite `analytics` is a slow group.
analytics_environment = {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1',
  'PYTHONPATH': ':'.join([meson.project_source_root() / 'tests/e2e', meson.current_source_dir(), meson.current_source_dir() / 'postgres',
    meson.project_source_root() / 'actors/shop/tests/e2e'])}

subdir('postgres')
