subdir('plan')
subdir('trace')
subdir('checkers')
subdir('world')
subdir('run')
subdir('record')
subdir('hunt')
subdir('explore')

if get_option('mutants') and has_all_apps
  test('sim mutants', bv, args: ['sim', 'mutants'], suite: 'mutants', is_parallel: false, timeout: 7200)
  test('sim regressions', import('python').find_installation('python3'), args: files('regressions_test.py'),
    env: {'BV_BINARY': bv.full_path()}, depends: bv, suite: 'mutants', timeout: 1200)
endif
