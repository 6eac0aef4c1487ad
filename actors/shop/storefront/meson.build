# What a merchant sets up before opening: the storefront's appearance, its legal pages, and where orders are reported.
aggregates = ['bv_storefront']
subdir('contracts')

sources = files('domain.cpp', 'views/published.cpp')
tests = files('tests/published_test.cpp')
