# What the rules and read models of every domain are written with.
common_sources = files(
  'calendar.cpp', 'category.cpp', 'currency.cpp', 'listing.cpp', 'local_text.cpp', 'money.cpp', 'round_sum.cpp',
  'text.cpp', 'translated.cpp', 'with_lookup.cpp', 'zones/zone_database.cpp', 'zones/zone_file.cpp',
)
