# What the adapters of card payment providers share.
access_sources += files('key_probe.cpp', 'key_status.cpp')
