# A scenario from what happened: reading is behind event_source, the rest is pure.
sim_sources += files('node_source.cpp', 'record.cpp', 'store_source.cpp')
