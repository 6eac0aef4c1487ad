# "Bought together" and "for you", from the shop's recent orders.
subdir('contracts')

sources = files('domain.cpp', 'views/basket_index.cpp', 'views/order_log.cpp', 'views/query.cpp')
sim_sources = files('sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/recommendations_forget.toml')
tests = files('tests/basket_index_test.cpp', 'tests/read_model_test.cpp')
