# Letters to people.
sources = files('domain.cpp')
