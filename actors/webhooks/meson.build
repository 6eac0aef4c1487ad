# Events to partners.
sources = files('domain.cpp')
