# The ledger: wallets, merchants, barcodes, payments.
own_domain = 'payments'
libraries = {'payments': ['payments']}
hot_libraries = ['payments']

aggregates = ['account', 'barcode', 'intent', 'limits']
subdir('contracts')

sources = files(
  'domain.cpp',
  'rules/account_names.cpp', 'rules/payment_risk.cpp', 'rules/spending.cpp', 'rules/withdrawals.cpp', 'rules/wallet_limits.cpp',
  'sagas/deliveries.cpp', 'sagas/merchants.cpp', 'sagas/pay.cpp', 'sagas/reactions.cpp', 'sagas/top_up.cpp',
  'views/accounts.cpp', 'views/audit.cpp', 'views/barcode_drawing.cpp', 'views/barcodes.cpp', 'views/books.cpp',
  'views/statements.cpp',
)
sim_sources = files('sim/books_balance.cpp', 'sim/ledger_book.cpp', 'sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/barcode_at_every_write.toml', 'scenarios/barcode_payments.toml', 'scenarios/crowded_wallet.toml',
  'scenarios/hot_merchant.toml', 'scenarios/money_from_nothing.toml', 'scenarios/money_moves.toml', 'scenarios/one_ticket.toml',
  'scenarios/restore_and_continue.toml', 'scenarios/delivery_changes_hands.toml', 'scenarios/leader_returns.toml',
  'scenarios/region_fails_back.toml', 'scenarios/region_second_copy.toml')
tests = files('tests/account_names_test.cpp', 'tests/audit_test.cpp', 'tests/barcodes_test.cpp', 'tests/ledger_properties_test.cpp',
  'tests/settlement_test.cpp', 'tests/statements_test.cpp', 'tests/wallet_limits_test.cpp',
  'tests/cli/ledger_commands_test.cpp', 'tests/cli/training_test.cpp', 'tests/cli/xgboost_test.cpp')
saga_tests = files('tests/sagas/payments_domain_test.cpp', 'tests/sagas/sagas_test.cpp')
sim_tests = files('tests/sim/books_balance_test.cpp')
needs = [zint_dep, dependency('libpng')]
subdir('cli')
