# Mirrors the folders; each subdir makes one executable, with `dependencies: [test_dep, …]`, and registers it
# with the folder's name as its suite.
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
add_test_setup('default', env: test_environment, is_default: true)

# At -Og, GCC 12 reports an uninitialized variable inside std::jthread.
jthread_args = ['-Wno-maybe-uninitialized']

has_shop = 'shop' in included_apps
has_all_apps = true
foreach app, _ : applications
  has_all_apps = has_all_apps and app in included_apps
endforeach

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

# A protocol's may lie in its folder.
foreach name, files : protocol_tests + adapter_tests
  if files.length() > 0
    test(name, executable(name + '_test', files, include_directories: root_inc, dependencies: [test_dep, adapters_dep, web_files_dep]),
      suite: 'protocols/' + name, timeout: 120)
  endif
endforeach

# A domain's tests are in its folder. Each library of domains has three programs: for rules, sagas and simulation code.
foreach name, files : domain_tests
  if files.length() > 0
    test(name, executable(name + '_test', files, include_directories: root_inc,
      dependencies: [test_dep, domains_dep, saga_world_dep, sim_dep, caf_dep, boost_dep]),
      suite: domain_suites[name], timeout: 240)
  endif
endforeach
