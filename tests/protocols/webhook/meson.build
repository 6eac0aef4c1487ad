courier_test = executable('courier_test', 'courier/courier_test.cpp', custom_target('note.capnp', input: 'note.capnp', kwargs: contract),
  dependencies: [test_dep, access_dep, webhooks_dep])
test('courier', courier_test, suite: 'protocols/webhook', timeout: 240)
