# A program of its own, because it needs data that is not in the repository (docs/apps/devices.md).
executable('nab', 'main.cpp', 'scoring.cpp', cpp_args: cold, dependencies: [app_domains_dep, boost_dep], build_by_default: false)
