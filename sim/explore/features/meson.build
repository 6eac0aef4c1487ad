# What runs have reached, and how often.
sim_sources += files('coverage.cpp')
