# A SOAP gateway as the payment provider, and a simulated gateway that a node can serve.
connector_sources += files(
  'client.cpp', 'contract.cpp', 'encoding.cpp', 'envelope.cpp', 'faults.cpp', 'gateway.cpp', 'provider.cpp',
  'settings.cpp', 'username_token.cpp', 'xml.cpp',
)
connector_needs += dependency('libxml-2.0')

sources = files('protocol.cpp')
