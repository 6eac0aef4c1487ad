subdir('engine')
subdir('library')

# With runtime/common and sagas/library: all that a domain is written with.
sagas_lib = static_library('sagas', common_sources, engine_sources, library_sources,
  include_directories: public_inc, cpp_args: whole_events, dependencies: [runtime_dep, icu_dep])
sagas_dep = declare_dependency(link_with: sagas_lib, dependencies: runtime_dep)
public_api_dep = declare_dependency(include_directories: public_inc, dependencies: sagas_dep)

# For the list of aggregates of a built-in domain.
aggregates_header = files('aggregates.hpp.in')
aggregates_source = files('aggregates.cpp.in')
