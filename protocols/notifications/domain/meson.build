# What people are told.
aggregates = ['letter', 'recipient']
subdir('contracts')

sources = files(
  'domain.cpp',
  'letters/webhook_letter.cpp',
  'rules/letter_settings.cpp',
  'sagas/reactions.cpp',
  'views/layout.cpp', 'views/outbox.cpp',
)
sim_sources = files('sim/playbook.cpp')
tests = files('tests/layout_test.cpp')
saga_tests = files('tests/sagas/reactions_test.cpp')
scenarios = files('scenarios/letter_retries.toml')
