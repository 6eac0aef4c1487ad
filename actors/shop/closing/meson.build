# The end-of-day job: it closes the merchant's day, checks it against the shop's other books, and mails it.
aggregates = ['bv_day_end']
subdir('contracts')

sources = files('domain.cpp', 'rules/days.cpp', 'sagas/close_days.cpp', 'sagas/summary_letter.cpp',
                'views/book_check.cpp', 'views/closed_days.cpp')
sim_sources = files('sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/day_end_outage.toml')
tests = files('tests/days_test.cpp')
saga_tests = files('tests/sagas/close_days_test.cpp')
