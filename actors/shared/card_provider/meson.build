# What the adapters of card payment providers share.
payments_protocol_sources = files('payments_protocol.cpp')  # enough for a program that has only the mock
adapter_sources += payments_protocol_sources + files('key_probe.cpp', 'key_status.cpp')
