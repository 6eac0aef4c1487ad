# One word a domain: its folder. What it consists of, its own meson.build says (docs/domain.md).
domains = [
  'commerce',
  'payments',
  'identity',
  'notifications',
  'webhooks',
  'catalogue',
  'providers',
]

if not alone
  domains = ['identity', 'webhooks']  # the platform's own
endif

domain_deps = []
domain_tests = {}
listed = ''
foreach domain : domains
  # For what makes a contract of NAME.capnp: contracts += custom_target(NAME + '.capnp', input: NAME + '.capnp', kwargs: contract)
  contracts = []
  aggregates = []  # NAME.capnp, rules/NAME.cpp and tests/NAME_test.cpp each
  rules = []       # pure functions, and the read models
  sources = []     # domain.cpp, its sagas, and what the simulator has to know
  scenarios = []   # *.toml that the program brings along
  tests = []       # of the rules and read models
  saga_tests = []
  sim_tests = []   # of what the simulator has to know
  needs = []
  subdir(domain)

  declarations = ''
  registrations = ''
  foreach name : aggregates
    declarations += 'std::unique_ptr<runtime::aggregate_type> make_' + name + '();\n'
    registrations += '  all.push_back(make_' + name + '());\n'
    rules += files(domain / 'rules' / name + '.cpp')
    tests += files(domain / 'tests' / name + '_test.cpp')
  endforeach
  made = {'domain': domain, 'declarations': declarations, 'registrations': registrations}
  configure_file(input: 'aggregates.hpp.in', output: domain + '_aggregates.hpp', configuration: made)
  rules += configure_file(input: 'aggregates.cpp.in', output: domain + '_aggregates.cpp', configuration: made)

  if scenarios.length() > 0
    configure_file(input: 'scenarios.hpp.in', output: domain + '_scenarios.hpp', configuration: made)
    sources += custom_target(domain + '-scenarios', input: scenarios, output: domain + '_scenarios.cpp',
      command: [embed_scenarios, '@OUTPUT@', domain, '@INPUT@'])
  endif

  # As in protocols/schema: whoever includes a contract is compiled again for it, and nobody else.
  headers = []
  generated = []
  foreach one : contracts
    headers += [one[0], one[2], one[3]]
    generated += [one[1], one[4]]
  endforeach
  all_made = custom_target(domain + '-contracts-made', input: headers + [contracts_made], output: domain + '_contracts_made.h',
    command: ['sh', '-c', 'test -e "$0" || : > "$0"', '@OUTPUT@'])
  contracts_lib = generated.length() == 0 ? [] : static_library(domain + '_contracts', generated, all_made, include_directories: root_inc,
    dependencies: schema_dep)
  rules_lib = static_library(domain + '_rules', rules, all_made, cpp_args: whole_events, include_directories: root_inc,
    link_with: contracts_lib, dependencies: [actors_common_dep, needs])
  domain_lib = static_library(domain, sources, all_made, include_directories: root_inc, link_with: [rules_lib, contracts_lib],
    dependencies: [processor_dep, sim_record_dep, sim_hunt_dep, needs])
  domain_dep = declare_dependency(link_with: [domain_lib, rules_lib, contracts_lib], include_directories: root_inc, sources: all_made,
    dependencies: [actors_common_dep, processor_dep, sim_record_dep])
  set_variable(domain + '_dep', domain_dep)
  domain_deps += domain_dep
  domain_tests += {domain: tests, domain + '_sagas': saga_tests, domain + '_sim': sim_tests}
  listed += 'BV_DOMAIN(' + domain + ')\n'
endforeach

configure_file(output: 'domain_names.inc', input: 'domain_names.inc.in', configuration: {'domains': listed})
domains_lib = static_library('domains', 'domains.cpp', include_directories: root_inc, dependencies: domain_deps)
domains_dep = declare_dependency(link_with: domains_lib, include_directories: root_inc, dependencies: domain_deps)
