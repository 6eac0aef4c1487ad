# Events to partners.
aggregates = ['endpoint']
subdir('contracts')

sources = files('views/endpoints.cpp', 'domain.cpp')
