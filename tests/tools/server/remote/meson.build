unit_tests += {'remote': {'program': 'tools', 'suite': 'tools',
  'sources': files('batch_test.cpp', 'contract_file_test.cpp', 'manifest_test.cpp')}}

# With real processes. The example in TypeScript needs its compiler.
remote_modules = custom_target('remote_modules', kwargs: npm_modules, input: ['../../../../protocols/web/package.json', '../../../../protocols/web/package-lock.json'])
remote_environment = {'BV_BINARY': bv.full_path(), 'BV_NPM_MODULES': meson.current_build_dir() / 'node_modules', 'PYTHONDONTWRITEBYTECODE': '1'}
foreach script : ['../../../e2e/remote_test.py', '../../../e2e/remote_faults_test.py', '../../../e2e/sim_typescript_test.py']
  test('e2e ' + fs.stem(script), python, args: files(script), suite: ['e2e', 'bare'],
    depends: [bv, remote_modules], timeout: 300, env: remote_environment)
endforeach
remote_workflows = {'depends': [bv, remote_modules], 'timeout': 300, 'env': remote_environment}
test('e2e remote_workflows_test', python, args: [files('../../../e2e/remote_workflows_test.py'), 'features_test', 'protocol_test'],
  suite: ['e2e', 'bare'], kwargs: remote_workflows)
test('e2e remote_workflows_rounds', python, args: files('../../../e2e/remote_workflows_test.py'), suite: ['e2e', 'rounds', 'long-rounds'],
  kwargs: remote_workflows)
foreach language : ['lua', 'typescript']
  test('e2e dev_test ' + language, python, args: [files('../../../e2e/dev_test.py'), language + '_test'], suite: ['e2e', 'bare', 'answers'],
    depends: [bv, remote_modules], timeout: 600, env: remote_environment)
endforeach

if not has_all_apps
  subdir_done()
endif
# The default group has the cases that restart nothing.
remote_sagas = files('../../../e2e/remote_sagas_test.py')
test('e2e remote_sagas_test', python, args: [remote_sagas, '-k', 'test_the_steps', '-k', 'test_check', '-k', 'test_a_mistake',
  '-k', 'test_lua', '-k', 'sdk_test'], suite: 'e2e', depends: [bv, remote_modules], timeout: 300, env: remote_environment)
test('e2e remote_sagas_rounds', python, args: remote_sagas, suite: ['e2e', 'rounds', 'long-rounds'],
  depends: [bv, remote_modules], timeout: 600, env: remote_environment)
