# What several applications use. The payment providers are in every program, because a user's sagas may call them too.
subdir('processor')
subdir('card_provider')
subdir('stripe')
subdir('soap')
adapter_sources += files('payment_protocols.cpp')

if 'shop' in compiled_apps
  libraries = {'shared_domains': ['models', 'risk', 'providers', 'fraud', 'experiments']}
endif
