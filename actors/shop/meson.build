# The shop. Each of its domains has a directory.
libraries = {
  'commerce': ['commerce'],
  'catalogue': ['catalogue'],
  'back_office': ['storefront', 'analytics', 'closing', 'recommendations', 'support'],
}
hot_libraries = ['commerce']
adapter_sources += files('letters/order_letter.cpp', 'letters/reactions.cpp', 'letters/words.cpp')
subdir('cli')
