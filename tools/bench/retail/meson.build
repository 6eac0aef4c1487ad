# A program of its own, because it needs data that is not in the repository (docs/apps/recommendations.md).
executable('retail', 'main.cpp', 'invoices.cpp', cpp_args: cold, dependencies: app_domains_dep, build_by_default: false)
