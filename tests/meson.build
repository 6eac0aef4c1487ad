# A test's own code takes far longer to compile than to run.
test_dep = declare_dependency(
  compile_args: ['-DDOCTEST_CONFIG_SUPER_FAST_ASSERTS', '-Og'],
  link_whole: static_library('test_main', 'main.cpp', cpp_args: '-Og', include_directories: root_inc),
  link_with: static_library('test_roots', 'roots.cpp', include_directories: root_inc, cpp_args: [
    '-DBV_SOURCE_ROOT="@0@"'.format(meson.project_source_root()),
    '-DBV_BUILD_ROOT="@0@"'.format(meson.project_build_root())]),
  dependencies: [schema_dep, rapidcheck_dep, threads_dep])

# Node 18 has the global `crypto` only with this option.
test_environment = environment()
test_environment.append('NODE_OPTIONS', '--experimental-global-webcrypto', separator: ' ')

has_shop = 'shop' in included_apps
has_all_apps = true
foreach app, _ : applications
  has_all_apps = has_all_apps and app in included_apps
endforeach
if not has_all_apps
  test_environment.set('BV_BARE', '1')  # scripts omit the cases that need applications
endif
add_test_setup('default', env: test_environment, is_default: true)

# Each directory adds its doctest tests by name. Several tests share a program, and each runs the cases of its own files.
#   program                   a key of test_programs below
#   sources                   files; a file without cases that several tests of a program use is listed once
#   with_shop, with_all_apps  more files, which a build without those applications omits
#   suite, timeout, depends   as in test()
unit_tests = {}

subdir('base')
subdir('storage')
subdir('runtime/replication')
subdir('runtime')
subdir('sagas/engine')
subdir('runtime/common')
subdir('sagas/library')

subdir('base/schema')
subdir('actors')

subdir('protocols/local')
subdir('protocols/edge')
subdir('protocols/rest')
subdir('protocols/http')
subdir('protocols/websocket')
subdir('protocols/http/typed')
subdir('protocols/graphql')
subdir('protocols/grpc')
subdir('protocols/http_client')
subdir('protocols/basp')
subdir('protocols/cluster')
subdir('protocols/admin')
subdir('protocols/rpc')
subdir('protocols/access')
subdir('protocols/webhook')
subdir('protocols/connector')
subdir('protocols/web')
subdir('sim')
subdir('tools')
subdir('e2e')
subdir('trade')
subdir('tracing')
if has_all_apps
  subdir('brokers')
  subdir('analytics')
  subdir('analytics/export')
  subdir('observability')
  subdir('outside')
  subdir('deploy')
  subdir('tour')
endif
subdir('web')
if get_option('b_sanitize').contains('address')
  subdir('fuzz')
endif

# The tests that are in the directory of a protocol, an adapter or a domain. `tools/test --app NAME` also selects the suite app/NAME.
payment_suites = ['app/shop', 'app/wallet']
foreach name, sources : protocol_tests
  unit_tests += sources == [] ? {} : {name: {'program': 'protocols', 'suite': 'protocols/' + name, 'timeout': 120, 'sources': sources}}
endforeach
foreach name, sources : adapter_tests
  app = {'ingestion': 'devices'}.get(name, 'shared')
  if app in ['shared'] + included_apps
    unit_tests += {name: {'program': app == 'shared' ? 'domains' : app, 'timeout': 120, 'sources': sources,
      'suite': ['protocols/' + name, app == 'shared' ? payment_suites : 'app/' + app]}}
  endif
endforeach
foreach name, sources : domain_tests
  suite = domain_suites[name]
  owner = suite == 'actors/shared' ? 'domains' : fs.name(suite)
  needs_shop = name.startswith('shared_domains') or name == 'platform_domains_sagas'
  if sources != [] and owner in ['domains'] + included_apps
    assert(name not in unit_tests, 'a library of domains has the name of the test ' + name)
    unit_tests += {name: {'program': name.startswith('commerce') ? 'commerce' : owner, 'timeout': 240,
      'suite': [suite, suite == 'actors/shared' ? payment_suites : []], (needs_shop ? 'with_shop' : 'sources'): sources}}
  endif
endforeach

# A program is one compilation unit, so its tests share the cost of headers and templates. Keep each below two CPU minutes.
# storage, runtime and sagas link neither protocols nor applications, which keeps their builds with sanitizers short.
# At -Og, GCC 12 reports an uninitialized variable inside std::jthread.
jthread_args = ['-Wno-maybe-uninitialized']
domain_program = {'dependencies': [domains_dep, saga_world_dep, boost_dep]}
test_programs = {
  'base': {'contracts': schema_fixtures, 'dependencies': [boost_dep, has_shop ? app_domains_dep : []]},
  'storage': {'cpp_args': jthread_args, 'dependencies': storage_dep},
  'runtime': {'contracts': [counter_contract, purse_contract], 'dependencies': [sim_dep, raft_dep]},
  'sagas': {'contracts': [board_contract, counter_contract], 'dependencies': [saga_world_dep, public_api_dep, processor_dep, sim_dep]},
  'http': {'contracts': [schema_fixtures, coupon_contracts], 'cpp_args': http_args,
    'dependencies': [links_dep, typed_dep, app_domains_dep]},
  'protocols': {'contracts': [coupon_contracts, note_contract], 'cpp_args': kj_args + jthread_args,
    'dependencies': [adapters_dep, web_files_dep, saga_world_dep, json_client_dep]},
  'tools': {'dependencies': [own_dep, lua_dep]},
}
foreach name : ['sim', 'domains', 'commerce'] + included_apps
  test_programs += {name: domain_program}
endforeach

# By program, then by test.
test_sources = {}
foreach name, unit : unit_tests
  sources = unit.get('sources', []) + (has_shop ? unit.get('with_shop', []) : []) + (has_all_apps ? unit.get('with_all_apps', []) : [])
  if sources != []
    test_sources += {unit['program']: test_sources.get(unit['program'], {}) + {name: sources}}
  endif
endforeach
foreach program_name, parts : test_sources
  described = test_programs[program_name]
  sources = []
  foreach name, part : parts
    foreach source : part
      assert(source not in sources, '@0@: the program already has @1@'.format(name, fs.name(source)))
      sources += source
    endforeach
  endforeach
  program = executable(program_name + '_test', described.get('contracts', []), sources, cpp_args: described.get('cpp_args', []),
    dependencies: [test_dep, described['dependencies'], schema_compatibility_dep, caf_dep])
  foreach name, part : parts
    unit = unit_tests[name]
    test(name, program, args: part, suite: unit['suite'], timeout: unit.get('timeout', 30), depends: unit.get('depends', []))
  endforeach
endforeach

# sagas/engine/released_runs_test.cpp parses these when it runs.
released_saga_contract = files('released/1/7629ad82/schema/bv.capnp', 'released/1/7629ad82/schema/sagas/saga.capnp')
