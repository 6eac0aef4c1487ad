# The list of applications. Each is a directory, here with the others whose code it includes.
applications = {
  'shop': ['wallet'],
  'wallet': ['shop'],
  'chat': [],
  'feed': ['shop', 'wallet'],
  'devices': ['shop', 'wallet'],
}

included_apps = get_option('apps') != ['auto'] ? get_option('apps') : []
if alone and get_option('apps') == ['auto']
  included_apps = applications.keys()
endif
# The shop switches the wallet on.
included_apps += 'shop' in included_apps and 'wallet' not in included_apps ? ['wallet'] : []
compiled_apps = []
foreach app : included_apps
  assert(app in applications, '-Dapps: there is no application "@0@"; choose from @1@'.format(app, ', '.join(applications.keys())))
  compiled_apps += [app] + applications[app]
endforeach

adapter_sources = []      # code that uses protocols/
hot_adapter_sources = []  # the same, where the speed matters in the default build
adapter_tests = {}        # test programs by name
app_sources = []
app_libraries = {}
app_contracts = []
app_names = ''
app_flags = []
foreach app, _ : {'shared': []} + applications
  if app != 'shared' and app not in compiled_apps
    continue
  endif

  # An application's meson.build sets these (docs/internals/adding-a-domain.md).
  libraries = {}      # each with the domains that are compiled together; a domain's directory has its name
  hot_libraries = []  # those that a checkout passes through
  own_domain = ''     # the first domain, if it is in the application's directory itself
  foreach list : domain_lists
    set_variable(list, [])
  endforeach
  subdir(app)
  if app != 'shared'
    app_sources += files(app / 'app.cpp')
    app_names += 'BV_APP(@0@, @1@)\n'.format(app, app in included_apps)
    app_flags += app in included_apps ? ['-DBV_WITH_' + app.to_upper()] : []
  endif

  foreach library, members : libraries
    library_sources = []
    library_needs = []
    foreach domain : members
      folder = domain == own_domain ? app : app / domain
      if domain != own_domain
        foreach list : domain_lists
          set_variable(list, [])
        endforeach
        subdir(folder)
      endif

      listed = ''
      foreach name : aggregates
        listed += 'BV_AGGREGATE(' + name + ')\n'
        sources += files(folder / 'rules' / name + '.cpp')
        tests += files(folder / 'tests' / name + '_test.cpp')
      endforeach
      made = {'layer': 'actors', 'domain': domain, 'aggregates': listed}
      configure_file(input: aggregates_header, output: domain + '_aggregates.hpp', configuration: made)
      library_sources += [sources, configure_file(input: aggregates_source, output: domain + '_aggregates.cpp', configuration: made)]
      library_needs += needs
      foreach generated : contracts
        app_contracts += generated
        library_sources += [generated[1], generated[4]]
      endforeach

      assert(sim_sources != [] or scenarios == [], 'actors/' + folder + ' lists scenarios: add sim/playbook.cpp to its sim_sources')
      domain_names += (sim_sources != [] ? 'BV_SIMULATED_DOMAIN(' : 'BV_DOMAIN(') + domain + ')\n'
      if sim_sources != []
        configure_file(input: simulation_header, output: domain + '_simulation.hpp', configuration: made)
        app_sources += [sim_sources, custom_target(input: scenarios, output: domain + '_scenarios.cpp',
          command: [embed_scenarios, '@OUTPUT@', domain, '@INPUT@'])]
      endif
      foreach program, files : {library: tests, library + '_sagas': saga_tests, library + '_sim': sim_tests}
        domain_tests += {program: domain_tests.get(program, []) + files}
        domain_suites += {program: 'actors/' + app}
      endforeach
    endforeach
    app_libraries += {library: {'sources': library_sources, 'dependencies': [platform_domains_dep, processor_dep, library_needs],
      'cpp_args': whole_events + (library in hot_libraries ? [] : cold)}}
  endforeach
endforeach

# As in base/schema: a changed contract recompiles only the units that include it.
app_contracts_made = custom_target(input: app_contracts + [contracts_made], output: 'contracts_made.h', command: touch_once)
domain_lib = {}
foreach library, described : app_libraries
  domain_lib += {library: static_library(library, app_contracts_made, kwargs: described)}
  domain_libs += domain_lib[library]
endforeach
# The domains link without the simulator and without protocols.
app_domains_dep = declare_dependency(link_with: domain_libs, sources: app_contracts_made, dependencies: [platform_domains_dep, processor_dep])

adapter_needs = [app_domains_dep, protocols_dep]
adapter_libs = [static_library('adapters', adapter_sources, cpp_args: http_args + cold, dependencies: adapter_needs)]
if hot_adapter_sources != []
  adapter_libs += static_library('hot_adapters', hot_adapter_sources, dependencies: adapter_needs)
endif
adapters_dep = declare_dependency(link_with: adapter_libs, dependencies: adapter_needs)

# The applications add their subcommands to the sources of protocols/command_line.
commands_needs = [adapters_dep, cli11_dep]
commands_dep = declare_dependency(dependencies: commands_needs,
  link_with: static_library('commands', command_sources, cpp_args: compact, dependencies: commands_needs))

configure_file(output: 'app_names.inc', input: 'names.inc.in', configuration: {'names': app_names})
configure_file(output: 'domain_names.inc', input: 'names.inc.in', configuration: {'names': domain_names})
# Separate, so that a server links without the applications.
app_catalog_dep = declare_dependency(dependencies: public_api_dep,
  link_with: static_library('app_catalog', 'app_catalog.cpp', cpp_args: cold, dependencies: public_api_dep))
apps_needs = [app_catalog_dep, commands_dep, sim_dep]
apps_lib = static_library('apps', platform_sim_sources, app_sources, 'domains.cpp', cpp_args: compact, dependencies: apps_needs)
