# People, their logins and keys, and the audit trail. The contracts are in actors/domains/identity/contracts, since the provider speaks them too.
# Their types begin with bv_: person and client are words that others want for aggregates of their own.
aggregates = ['apikey', 'audit', 'client', 'grant', 'issuer', 'login', 'person']

rules = files('views/directory.cpp')
sources = files('domain.cpp', 'sagas/audited.cpp', 'sim/mutants.cpp', 'sim/playbook.cpp')
scenarios = files('scenarios/refresh_race.toml')
saga_tests = files('tests/sagas/audited_test.cpp')
