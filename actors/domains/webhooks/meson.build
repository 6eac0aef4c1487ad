# Events to partners. The contracts are in protocols/schema/webhooks, since protocols/webhook, which sends, speaks them too.
aggregates = ['endpoint']

rules = files('views/endpoints.cpp')
sources = files('domain.cpp')
