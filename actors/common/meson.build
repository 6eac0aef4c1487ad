# What the rules and read models of every domain are written with.
actors_common_lib = static_library('actors_common', 'calendar.cpp', 'category.cpp', 'currency.cpp', 'listing.cpp', 'local_text.cpp', 'money.cpp', 'round_sum.cpp', 'text.cpp',
  'translated.cpp', include_directories: root_inc, dependencies: [runtime_dep, icu_dep])
actors_common_dep = declare_dependency(link_with: actors_common_lib, include_directories: root_inc, dependencies: runtime_dep)
