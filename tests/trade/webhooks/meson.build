webhook_modules = custom_target('webhook_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
webhook_test = {'depends': [bv, webhook_modules], 'timeout': 300, 'env': {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1',
  'PYTHONPATH': meson.project_source_root() / 'tests/e2e', 'RECEIVER_MODULES': meson.current_build_dir() / 'node_modules'}}
test('e2e webhooks survival', python, args: files('survival_test.py'), suite: ['e2e', 'bare'], kwargs: webhook_test)
test('e2e webhooks restore', python, args: files('restore_test.py'), suite: ['e2e', 'answers', 'bare'], kwargs: webhook_test)
if has_all_apps
  test('e2e webhooks delivery', python, args: files('delivery_test.py'), suite: ['e2e', 'answers'], kwargs: webhook_test)
  test('e2e webhooks takeover', python, args: files('takeover_test.py'), suite: 'e2e', kwargs: webhook_test)
endif
