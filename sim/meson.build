sim_sources = []

# In the order of README.md: each folder includes only from those above it.
subdir('plan')
subdir('trace')
subdir('checkers')
subdir('world')
subdir('region')
subdir('run')
subdir('record')
subdir('hunt')
subdir('explore')

sim_lib = static_library('sim', sim_sources, dependencies: [public_api_dep, caf_dep, boost_dep, toml_dep])
sim_dep = declare_dependency(link_with: sim_lib, dependencies: [sagas_dep, region_dep])
simulation_header = files('simulation.hpp.in')
