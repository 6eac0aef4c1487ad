# The plans that the explorer may try, and the changes that derive one from another.
sim_sources += files(
  'clients.cpp', 'conditions.cpp', 'episodes.cpp', 'faults.cpp', 'inventory.cpp', 'operations.cpp',
  'phases.cpp', 'search_space.cpp',
)
