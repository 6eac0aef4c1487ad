# Customer support: cases, the agents who answer them, and the queue.
aggregates = ['support_case', 'support_requester', 'support_team']
subdir('contracts')

sources = files('domain.cpp', 'sagas/agents.cpp', 'sagas/letters.cpp', 'sagas/round.cpp', 'views/lists.cpp',
                'views/support_view.cpp')
sim_sources = files('sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/support_outage.toml', 'scenarios/support_rush.toml')
saga_tests = files('tests/sagas/round_test.cpp')
