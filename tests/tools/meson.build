python = import('python').find_installation('python3')
test('tidy', find_program('../../tools/tidy'), suite: 'tidy', timeout: 120)
test('prose', find_program('../../tools/prose'), suite: 'tidy', timeout: 120)
if has_all_apps
  test('reference', find_program('../../tools/reference'), args: ['--check', '--program', bv], suite: 'tidy', timeout: 120)
endif
test('tidy_test', python, args: files('tidy_test.py'), suite: 'tidy', timeout: 120)
test('tidy_layout_test', python, args: files('tidy_layout_test.py'), suite: 'tidy', timeout: 120)
foreach name : ['benchmarks_test', 'error_codes_test', 'lint_test', 'prose_test', 'test_runner_test']
  test(name, python, args: files(name + '.py'), suite: 'tidy', timeout: 120)
endforeach
test('test_runs_test', python, args: files('test_runs_test.py'), suite: 'tidy', timeout: 600)
lint = find_program('../../tools/lint')
test('lint scripts', lint, args: ['--only', 'flake8', '--only', 'mypy', '--only', 'shellcheck'], suite: 'tidy', timeout: 3600)
if has_all_apps
  test('lint c++', lint, args: ['--only', 'clang-tidy', '--build', meson.project_build_root()], suite: 'tidy', timeout: 3600,
    depends: [bv, schema_fixtures, coupon_contracts, board_contract, counter_contract, note_contract, purse_contract])  # for the generated headers
endif
test('load_test', find_program('/usr/bin/python3'), args: files('load_test.py'), suite: 'tidy', timeout: 120)  # it has python3-yaml
test('evaluate_explorer_test', python, args: files('evaluate_explorer_test.py'), suite: 'tidy', timeout: 120)
test('build_progress', python, args: files('build_progress_test.py'), suite: 'tidy')

subdir('server/node')
subdir('cli/admin')
subdir('server/processes')
subdir('chaos')
subdir('server/lua/defined')
subdir('server/lua/interpreter')
subdir('repl/simulated')
subdir('repl/terminal')
subdir('server/remote')
subdir('cli/client')
subdir('cli/sdk')
subdir('cli/bv')
