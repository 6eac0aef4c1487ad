# One word a domain: its folder. What it consists of, its own meson.build says (docs/internals/adding-a-domain.md).
domains = [
  'commerce',
  'payments',
  'identity',
  'storefront',
  'notifications',
  'webhooks',
  'connectors',
  'catalogue',
  'providers',
  'risk',
  'telemetry',
  'mqtt',
  'models',
  'devices',
  'experiments',
  'analytics',
  'closing',
  'fraud',
  'recommendations',
  'chat',
  'feed',
  'support',
]

if not alone
  domains = ['identity', 'notifications', 'webhooks', 'connectors', 'telemetry', 'mqtt', 'devices']  # the platform's own
endif

# Domains that are compiled together, which saves parsing the same headers again. A library follows those that its
# domains need, and so does a domain within a library. A domain that is not listed here gets a library of its own.
# The first must not need the shop, because libbitvelocity.so contains it.
libraries = {
  'platform_domains': ['identity', 'webhooks', 'connectors', 'telemetry', 'mqtt', 'models', 'risk'],
  'commerce': ['commerce'],
  'catalogue': ['catalogue'],
  'payments': ['payments', 'storefront', 'providers'],
  'notifications': ['notifications', 'devices'],
  'insights': ['experiments', 'analytics', 'closing', 'fraud', 'recommendations'],
  'social': ['chat', 'feed', 'support'],
}
shop_libraries = ['commerce', 'catalogue', 'payments', 'notifications', 'insights', 'social']
grouped = []
foreach _, members : libraries
  grouped += members
endforeach
foreach name : domains
  libraries += name in grouped ? {} : {name: [name]}
endforeach

domain_libs = []
domain_deps = []
simulation_deps = []
shop_sim_sources = []
domain_tests = {}
simulated = []
foreach library, members : libraries
  built = []
  library_sources = []
  library_sim_sources = []
  library_contracts = []
  library_tests = []
  library_saga_tests = []
  library_sim_tests = []
  library_needs = [sagas_dep]
  foreach domain : members
    if domain not in domains
      continue
    endif

    # The domain's meson.build fills these lists.
    aggregates = []   # contracts/NAME.capnp, rules/NAME.cpp and tests/NAME_test.cpp each
    contracts = []    # from contracts/meson.build
    sources = []      # domain.cpp, other rules, read models and sagas
    sim_sources = []  # sim/playbook.cpp, invariants, workloads and mutants
    scenarios = []    # *.toml that the program includes
    tests = []        # of the rules and read models
    saga_tests = []
    sim_tests = []    # of sim_sources
    needs = []
    subdir(domain)

    declarations = ''
    registrations = ''
    foreach name : aggregates
      declarations += 'std::unique_ptr<runtime::aggregate_type> make_' + name + '();\n'
      registrations += '  all.push_back(make_' + name + '());\n'
      sources += files(domain / 'rules' / name + '.cpp')
      tests += files(domain / 'tests' / name + '_test.cpp')
    endforeach
    made = {'domain': domain, 'declarations': declarations, 'registrations': registrations}
    configure_file(input: 'aggregates.hpp.in', output: domain + '_aggregates.hpp', configuration: made)
    sources += configure_file(input: 'aggregates.cpp.in', output: domain + '_aggregates.cpp', configuration: made)

    # As in protocols/schema: a changed contract recompiles only the units that include it.
    headers = []
    foreach generated : contracts
      headers += [generated[0], generated[2], generated[3]]
      sources += [generated[1], generated[4]]
    endforeach
    library_contracts += custom_target(domain + '-contracts-made', input: headers + [contracts_made],
      output: domain + '_contracts_made.h', command: ['sh', '-c', 'test -e "$0" || : > "$0"', '@OUTPUT@'])

    if sim_sources.length() > 0
      configure_file(input: 'simulation.hpp.in', output: domain + '_simulation.hpp', configuration: made)
      sim_sources += custom_target(domain + '-scenarios', input: scenarios, output: domain + '_scenarios.cpp',
        command: [embed_scenarios, '@OUTPUT@', domain, '@INPUT@'])
      simulated += domain
    elif scenarios.length() > 0
      error('actors/domains/' + domain + ' lists scenarios: add sim/playbook.cpp to its sim_sources (docs/internals/adding-a-domain.md)')
    endif

    built += domain
    library_sources += sources
    library_sim_sources += sim_sources
    library_needs += needs
    library_tests += tests
    library_saga_tests += saga_tests
    library_sim_tests += sim_tests
    set_variable(domain + '_dep', [])  # for the following domains of this library
  endforeach
  if built.length() == 0
    continue
  endif

  domain_lib = static_library(library, library_sources, library_contracts, dependencies: library_needs,
    cpp_args: whole_events + (library in ['commerce', 'payments'] ? [] : cold))
  domain_dep = declare_dependency(link_with: domain_lib, sources: library_contracts, dependencies: library_needs)
  foreach domain : built
    set_variable(domain + '_dep', domain_dep)
  endforeach
  domain_libs += domain_lib
  domain_deps += domain_dep
  domain_tests += {library: library_tests, library + '_sagas': library_saga_tests, library + '_sim': library_sim_tests}

  # The simulation code is separate, and the program adds it to the domains (domains.cpp). That of the domains which
  # only `bv` has is compiled together with that file.
  if alone and library in shop_libraries
    shop_sim_sources += library_sim_sources
  elif library_sim_sources.length() > 0
    simulation_deps += declare_dependency(dependencies: [domain_dep, sim_dep],
      link_with: static_library(library + '_sim', library_sim_sources, cpp_args: cold, dependencies: [domain_dep, sim_dep]))
  endif
endforeach

if alone
  listed = ''
  foreach domain : domains
    listed += (domain in simulated ? 'BV_SIMULATED_DOMAIN(' : 'BV_DOMAIN(') + domain + ')\n'
  endforeach
  configure_file(output: 'domain_names.inc', input: 'domain_names.inc.in', configuration: {'domains': listed})
  domains_dep = declare_dependency(dependencies: [domain_deps, simulation_deps, sim_dep],
    link_with: static_library('domains', shop_sim_sources, 'domains.cpp', cpp_args: cold,
      dependencies: [domain_deps, simulation_deps, sim_dep]))
endif
