foreach name : ['sink_test', 'erasure_test', 'kill_rounds']
  test('postgres ' + name, find_program('python3'), args: files(name + '.py'), suite: 'analytics', env: analytics_environment, depends: bv,
    timeout: 900)
endforeach

code_steps_modules = custom_target('code_steps_modules', kwargs: npm_modules, input: ['code_steps/package.json', 'code_steps/package-lock.json'])
test('postgres code_steps_test', find_program('python3'), args: files('code_steps_test.py'), suite: 'analytics', depends: [bv, code_steps_modules],
  env: analytics_environment + {'BV_NPM_MODULES': meson.current_build_dir() / 'node_modules'}, timeout: 900)
