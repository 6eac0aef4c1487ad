# What people are told. The contracts are in actors/domains/notifications/contracts, since protocols/notifications sends the letters.
aggregates = ['letter', 'recipient']

rules = files('letters/order_letter.cpp', 'letters/webhook_letter.cpp', 'letters/words.cpp', 'rules/letter_settings.cpp', 'views/layout.cpp', 'views/outbox.cpp')
sources = files('domain.cpp', 'sagas/reactions.cpp')
tests = files('tests/layout_test.cpp')
saga_tests = files('tests/sagas/reactions_test.cpp')
needs = [commerce_dep]
scenarios = files('scenarios/letter_retries.toml')
