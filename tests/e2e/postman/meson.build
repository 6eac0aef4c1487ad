postman_modules = custom_target('postman_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
test('postman collection_test', python, args: [files('collection_test.py')], suite: 'postman', depends: [bv, postman_modules], timeout: 300,
  env: e2e_environment + {'NODE_MODULES': meson.current_build_dir() / 'node_modules', 'PYTHONPATH': meson.project_source_root() / 'tests/e2e'})
