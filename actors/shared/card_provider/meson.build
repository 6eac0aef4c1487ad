# What the adapters of card payment providers share.
adapter_sources += files('key_probe.cpp', 'key_status.cpp')
