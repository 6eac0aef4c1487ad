# Each event and call of a run without faults, tried with each kind of fault.
sim_sources += files('enumerator.cpp', 'fault_points.cpp', 'recipes.cpp')
