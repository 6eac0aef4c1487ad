foreach name, suites : {'spreadsheets_test': ['e2e', 'answers'], 'interrupted_test': ['e2e']}
  test('catalogue ' + name, python, args: files(name + '.py'), suite: suites, depends: bv, timeout: 400,
    env: {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1', 'PYTHONPATH': meson.project_source_root() / 'tests/e2e'})
endforeach
