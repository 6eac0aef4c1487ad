# Who takes the money.
sources = files('domain.cpp')
