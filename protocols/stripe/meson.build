# Stripe as the provider that takes cards: what sagas ask of it, and what it tells back.
stripe_lib = static_library('bv_stripe', 'amounts.cpp', 'api.cpp', 'intent.cpp', 'intent_finder.cpp', 'operations.cpp', 'provider.cpp',
  'settings.cpp', 'signature.cpp', 'statement.cpp', 'webhook.cpp',
  include_directories: root_inc, dependencies: [access_dep, processor_dep])
stripe_dep = declare_dependency(link_with: stripe_lib, include_directories: root_inc, dependencies: [access_dep, processor_dep])

sources = files('protocol.cpp')
tests = files('tests/amounts_test.cpp', 'tests/signature_test.cpp')
needs = stripe_dep
