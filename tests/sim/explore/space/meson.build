if has_all_apps
  test('sim lua_domain_test', import('python').find_installation('python3'), args: files('lua_domain_test.py'),
    env: {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1', 'PYTHONPATH': meson.project_source_root() / 'tests/e2e'},
    depends: bv, suite: 'sim/explore', timeout: 600)
endif
