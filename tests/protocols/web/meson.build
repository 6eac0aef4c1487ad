if has_all_apps
  test('web serving', node, args: ['--test-reporter=spec', files('serving_test.mjs'), bv], depends: bv, suite: 'e2e', timeout: 200)
endif
