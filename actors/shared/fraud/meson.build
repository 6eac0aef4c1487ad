# Reviews of held payments, labels, and the examples that models are trained on. The domain `risk` computes the scores.
aggregates = ['fraud_case']
subdir('contracts')

sources = files('domain.cpp', 'sagas/review.cpp', 'views/fraud_queries.cpp', 'views/fraud_view.cpp')
sim_sources = files('sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/fraud_reviews.toml')
saga_tests = files('tests/sagas/screening_test.cpp')
