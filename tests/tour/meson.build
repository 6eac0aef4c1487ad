test('tour options', python, args: [files('tour_test.py'), 'options_test'], suite: 'tidy')
test('tour', python, args: [files('tour_test.py'), 'running_test'], suite: 'tour', env: e2e_environment, depends: bv, timeout: 1800)
