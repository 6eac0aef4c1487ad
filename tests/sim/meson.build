subdir('plan')
subdir('trace')
subdir('checkers')
subdir('world')
subdir('run')
subdir('record')
subdir('hunt')

if get_option('mutants')
  test('sim mutants', bv, args: ['sim', 'mutants'], suite: 'mutants', is_parallel: false, timeout: 7200)
endif
