test('courier', executable('courier_test', 'courier/courier_test.cpp', dependencies: [test_dep, webhook_dep, webhooks_dep]), suite: 'protocols/webhook', timeout: 240)
