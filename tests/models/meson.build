# Models against libxgboost and public data. The suite `models` is a slow group. Debian's Python has python3-pandas.
foreach name : ['handbook_test', 'xgboost_test']
  test('models ' + name, find_program('/usr/bin/python3'), args: files(name + '.py'), suite: 'models', depends: bv, timeout: 900,
    env: {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1', 'PYTHONPATH': meson.project_source_root() / 'tests/e2e'})
endforeach
test('models retail_test', python, args: files('retail_test.py'), suite: 'models', timeout: 900,
  env: {'BV_BUILD': meson.project_build_root(), 'PYTHONDONTWRITEBYTECODE': '1'})
