# Versioned models that decisions score with. actors/wallet/cli/model trains and imports them.
aggregates = ['model']
subdir('contracts')

sources = files('domain.cpp', 'rules/scorer.cpp', 'views/deployment.cpp')
sim_sources = files('sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/model_rollout.toml')
tests = files('tests/deployment_test.cpp', 'tests/scorer_test.cpp')
