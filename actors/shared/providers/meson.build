# Who takes the money: wallets as a provider, disputes, and whether the provider's books agree with ours.
aggregates = ['debit', 'payment_hold', 'reconciliation']
subdir('contracts')

# The contract of disputes is in ../processor, because the providers' adapters report them.
sources = files(
  'domain.cpp',
  'rules/dispute.cpp',
  'sagas/disputes.cpp', 'sagas/payment_gate.cpp', 'sagas/reconciliation.cpp', 'sagas/refund_reports.cpp',
  'sagas/wallet.cpp',
  'views/differences.cpp', 'views/disputes.cpp', 'views/failed_refunds.cpp', 'views/statements.cpp',
  'views/payments_csv.cpp', 'views/waiting_refunds.cpp',
)
sim_sources = files('sim/mutants.cpp', 'sim/paid_after_moved.cpp', 'sim/wallet_book.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/refunds_outlast_outage.toml', 'scenarios/wallets_and_disputes.toml',
  'scenarios/refund_after_settlement.toml', 'scenarios/top_up_charged_back.toml')
tests = files('tests/differences_test.cpp', 'tests/dispute_test.cpp')
saga_tests = files('tests/sagas/payment_gate_test.cpp', 'tests/sagas/providers_test.cpp')
sim_tests = files('tests/sim/wallet_book_test.cpp')
