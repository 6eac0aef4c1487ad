# Live sales, and the funnel from cart to payment.
subdir('contracts')

sources = files('domain.cpp', 'views/live_sales.cpp')
sim_sources = files('sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/live_sales.toml')
tests = files('tests/live_sales_test.cpp')
