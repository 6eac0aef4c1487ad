node = find_program('node')
client_modules = custom_target('http_client_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
http_test_server = executable('http_test_server', '../clients_server.cpp', '../fake_node.cpp', coupon_contracts,
  dependencies: [http_dep, threads_dep])
test('http_clients', node, suite: 'protocols/http', timeout: 120,
  args: ['--test-reporter=spec', files('clients_test.mjs'), http_test_server, meson.current_build_dir() / 'node_modules'],
  depends: [client_modules])
