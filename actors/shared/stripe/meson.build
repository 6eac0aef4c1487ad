# Stripe as the provider that takes cards: what sagas ask of it, and what it tells back.
adapter_sources += files(
  'amounts.cpp', 'api.cpp', 'intent.cpp', 'intent_finder.cpp', 'operations.cpp', 'provider.cpp', 'settings.cpp',
  'hosted_page.cpp', 'client/pacer.cpp',
  'signature.cpp', 'statement.cpp', 'webhook.cpp',
  'disputes.cpp', 'refunds.cpp', 'protocol.cpp',
)

adapter_tests += {'stripe': files('tests/amounts_test.cpp', 'tests/key_status_test.cpp', 'tests/pacer_test.cpp', 'tests/signature_test.cpp')}
