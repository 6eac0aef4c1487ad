# What sagas ask for money, and a stand-in for it.
processor_sources = files('authorization.cpp', 'calls.cpp', 'mock.cpp')
