test('e2e payments_test', python, args: files('e2e/payments_test.py'), suite: ['e2e', 'app/wallet'], timeout: 180, kwargs: e2e_test)
test('e2e transfer_rounds', python, args: files('e2e/transfer_rounds.py'), suite: ['e2e', 'rounds', 'app/wallet'], timeout: 600, kwargs: e2e_test)
test('web wallet', node, args: [web_runner, files('web/wallet_test.ts')], suite: web_suites + 'app/wallet', kwargs: web_test)
if has_shop
  test('web till', node, args: [web_runner, files('web/till_test.ts')], suite: web_suites + ['browser', 'app/wallet'], kwargs: web_test)
endif
