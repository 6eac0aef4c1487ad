# SOAP gateways: one made with npm's `soap`, and the simulated one under zeep.
soap_modules = custom_target('soap_gateway_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
foreach cases, suite : {'quick_test': 'e2e', 'slow_test': 'brokers'}
  test('soap npm ' + cases, python, env: e2e_environment, depends: [bv, soap_modules], suite: [suite, 'app/shop'], timeout: 300,
    args: [files('npm_gateway_test.py'), node.full_path(), meson.current_build_dir() / 'node_modules', cases])
  test('soap simulated ' + cases, debian_python, env: e2e_environment, depends: bv, suite: [suite, 'app/shop'], timeout: 300,
    args: [files('simulated_gateway_test.py'), cases])
endforeach
test('soap strict gateway', python, env: e2e_environment, depends: bv, suite: ['e2e', 'app/shop'], timeout: 300,
  args: files('strict_gateway_test.py'))
