# `[node] apps`.
foreach name : ['backlog_test', 'check_test', 'choice_test', 'switch_test']
  test('apps ' + name, python, args: files(name + '.py'), suite: 'e2e', depends: bv, timeout: 400,
    env: {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1', 'PYTHONPATH': '@0@/tests/e2e:@0@/tests/trade/webhooks:@0@/tests/brokers/kafka'.format(meson.project_source_root())})
endforeach
