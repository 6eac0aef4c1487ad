# Stripe's protocol, against a double on this machine.
stripe_modules = custom_target('stripe_client_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
stripe_driver = executable('stripe_driver', '../../../stripe/tests/driver.cpp', dependencies: [adapters_dep, web_files_dep])
test('stripe operations', python, env: e2e_environment, depends: [stripe_modules, stripe_driver], suite: ['e2e', 'answers', 'app/shop', 'app/wallet'],
  timeout: 120, args: [files('operations_test.py'), stripe_driver, node.full_path(), meson.current_build_dir() / 'node_modules'])
test('stripe checkout', python, args: files('checkout_test.py'), kwargs: e2e_test, suite: ['e2e', 'app/shop'], timeout: 300)
test('stripe load', python, args: files('load_test.py'), kwargs: e2e_test, suite: ['e2e', 'answers', 'app/shop'], timeout: 900)
test('stripe shop', python, args: files('stripe_shop_test.py'), kwargs: e2e_test, suite: ['e2e', 'app/shop'], timeout: 300)
test('stripe movements', python, args: files('movements_test.py'), kwargs: e2e_test, suite: ['e2e', 'app/shop', 'app/wallet'], timeout: 300)
test('stripe refunds', python, args: files('stripe_refunds_test.py'), kwargs: e2e_test, suite: ['e2e', 'app/shop'], timeout: 300)
foreach name, nodes : {'one node': '1', 'three nodes': '3'}
  test('checkout kills on ' + name, python, args: [files('checkout_kill_rounds.py'), '--nodes', nodes], kwargs: e2e_test,
    suite: ['rounds', 'long-rounds', 'app/shop'], timeout: 1800)
endforeach
