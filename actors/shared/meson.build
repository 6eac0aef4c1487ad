# What several applications use. The payment providers are in every program, because a user's sagas may call them too.
subdir('processor')
subdir('card_provider')
subdir('stripe')
subdir('soap')
adapter_sources += files('payment_protocols.cpp')

if 'shop' in compiled_apps
  libraries = {'risk': ['models', 'risk'], 'shared_domains': ['providers', 'fraud', 'experiments']}
endif
