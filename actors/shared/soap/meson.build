# A SOAP gateway as the payment provider, and a simulated gateway that a node can serve.
adapter_sources += files(
  'addressing.cpp', 'client.cpp', 'contract.cpp', 'envelope.cpp', 'faults.cpp', 'gateway.cpp', 'protocol.cpp',
  'provider.cpp', 'settings.cpp', 'username_token.cpp',
)
