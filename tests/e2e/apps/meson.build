# `[node] apps`.
foreach name : ['choice_test', 'switch_test']
  test('apps ' + name, python, args: files(name + '.py'), suite: 'e2e', depends: bv, timeout: 400,
    env: {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1', 'PYTHONPATH': meson.current_source_dir() / '..'})
endforeach
