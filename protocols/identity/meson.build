# People, their logins and keys, and the audit trail.
# Their types begin with bv_: person and client are words that others want for aggregates of their own.
aggregates = ['apikey', 'audit', 'client', 'grant', 'issuer', 'login', 'person']
subdir('contracts')

sources += files('views/directory.cpp', 'domain.cpp', 'sagas/audited.cpp')
sim_sources = files('sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/refresh_race.toml')
saga_tests = files('tests/sagas/audited_test.cpp')
