# A/B experiments: assignment, exposure, goals and their statistics.
aggregates = ['experiment', 'participant']
subdir('contracts')

sources = files('domain.cpp', 'rules/assignment.cpp', 'rules/statistics.cpp', 'views/read_model.cpp')
sim_sources = files('sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/experiment_exposures.toml')
tests = files('tests/assignment_test.cpp', 'tests/read_model_test.cpp', 'tests/statistics_test.cpp')
