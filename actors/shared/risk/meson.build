# What the shop and the ledger need to score a payment for fraud. Reviews and labels are in the domain `fraud`.
aggregates = ['fraud_policy']
subdir('contracts')

sources = files('domain.cpp', 'rules/assess.cpp', 'rules/exchange_rates.cpp', 'rules/history.cpp')
tests = files('tests/assess_test.cpp')
