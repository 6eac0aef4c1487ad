# Events to partners. The contracts are in actors/domains/webhooks/contracts, since protocols/webhook, which sends, speaks them too.
aggregates = ['endpoint']

rules = files('views/endpoints.cpp')
sources = files('domain.cpp')
