# The payment processor's interface and its mock. The library needs only sagas/.

# The include paths of version 0.3.0, for a project that has this one as a subproject.
processor_links = {'sagas/processor': meson.current_source_dir()}
foreach header : ['charge_back.hpp', 'payment_page.hpp']
  processor_links += {'actors/common' / header: meson.current_source_dir() / header}
endforeach
subdir('contracts')
foreach released, present : alone ? {} : processor_links
  run_command(make_link, present, meson.project_build_root() / 'include' / released, check: true)
endforeach

processor_sources = files('authorization.cpp', 'calls.cpp', 'mock.cpp')
foreach generated : processor_contracts
  app_contracts += generated
  processor_sources += [generated[1], generated[4]]
endforeach
processor_contracts_made = custom_target(input: processor_contracts, output: 'contracts_made.h', command: touch_once)
processor_lib = static_library('processor', processor_sources, processor_contracts_made, cpp_args: whole_events, dependencies: public_api_dep)
processor_dep = declare_dependency(link_with: processor_lib, sources: processor_contracts_made, dependencies: public_api_dep)

app_sources += files('sim/simulated_service.cpp')
adapter_tests += {'processor': files('tests/authorization_test.cpp', 'tests/mock_test.cpp')}
