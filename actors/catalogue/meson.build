# What is around products.
sources = files('domain.cpp')
