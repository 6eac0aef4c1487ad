# The routes of the domain `devices` that respond with a secret.
sources = files('credential_routes.cpp', 'protocol.cpp')
