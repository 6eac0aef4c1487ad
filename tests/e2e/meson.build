# Real processes with real clients, side by side (ports.py) but for those that measure.
bv_earlier = executable('bv_earlier', 'earlier_version.cpp', objects: bv.extract_all_objects(recursive: false),
  include_directories: root_inc, dependencies: [own_dep, jemalloc_dep])
e2e_environment = {'BV_BINARY': bv.full_path(), 'BV_EARLIER_BINARY': bv_earlier.full_path(),
  'PYTHONPATH': meson.current_source_dir(), 'PYTHONDONTWRITEBYTECODE': '1',
  'BV_CUT_MESSAGES': '20000'}  # started by hand, cut_messages_test.py sends all 100,000
e2e_test = {'env': e2e_environment, 'depends': bv}
debian_python = find_program('/usr/bin/python3')  # it has Debian's libraries, whichever Python comes first in PATH
# These need no application, so every build has them.
bare_tests = ['archive_test', 'ca_test', 'caf_gateway_test', 'changed_rules_test', 'cluster_restart_test', 'cluster_test', 'door_test', 'health_test', 'http_test',
  'lua_modules_test', 'lua_tests_test', 'lua_views_test',
  'listeners_test', 'lua_workflow_test', 'members_test', 'metrics_test', 'node_test', 'people_test', 'read_models_test', 'region_test', 'repl_test',
  'retention_test', 'run_expiry_test', 'runs_test', 's3_backup_test', 'saga_faults_test', 'saga_signals_test', 'schedules_test', 'services_test', 'tls_test',
  'trace_context_test', 'trace_propagation_test', 'lua_access_test', 'optional_fields_test',
  'upcasting_and_deletion_test', 'usage_test', 'vault_test', 'websocket_test']
# What some runs leave out: what only measures, what has one thread, what takes minutes to do the same many times, and what looks at answers alone, on ways
# through the node that others take as well.
extra_suites = {'description_test': ['answers'], 'released_test': ['answers'], 'contracts_test': ['answers'],
  'bench_test': ['bench'], 'sim_test': ['one-thread'], 'explore_test': ['one-thread'], 'small_worlds_test': ['one-thread'],
  'system_invariants_test': ['one-thread'], 'record_test': ['one-thread'],
  'archive_rounds': ['rounds', 'long-rounds'], 'archive_test': ['rounds'],
  'backup_cut_rounds': ['rounds'], 'manual_test': ['answers'], 'rest_guide_test': ['answers'], 'released_backups_test': ['answers'],
  'chaos_test': ['rounds', 'long-rounds'],
  'chaos_policy_test': ['rounds', 'long-rounds'],
  's3_backup_test': ['rounds'], 'region_test': ['rounds'],
  'region_follower_test': ['rounds', 'long-rounds'], 'region_operations_test': ['rounds', 'long-rounds'],
  'region_privacy_test': ['rounds', 'long-rounds'],
  'cluster_backup_test': ['rounds', 'long-rounds'], 'year_of_a_cluster_test': ['rounds', 'long-rounds']}
# With TSan, three nodes under load need both cores of a small machine. Beside another test, they keep losing their leaders.
runs_alone = ['bench_test'] + (get_option('b_sanitize') == 'thread' ? ['cluster_test', 'links_under_load_test'] : [])
# With the seconds that each may take.
foreach name, seconds : {
  'archive_rounds': 1200,
  'archive_test': 600,
  'backup_cut_rounds': 600,
  'backup_test': 600,
  'bench_test': 600,
  'ca_test': 60,
  'caf_gateway_test': 600,
  'changed_rules_test': 300,
  'chaos_policy_test': 600,
  'chaos_test': 600,
  'client_test': 120,
  'cluster_backup_test': 600,
  'cluster_restart_test': 600,
  'cluster_test': 600,
  'contracts_test': 120,
  'credential_lifetime_test': 300,
  'cut_messages_test': 240,
  'description_test': 400,
  'disk_full_test': 600,
  'encryption_test': 240,
  'explore_test': 600,
  'small_worlds_test': 600,
  'system_invariants_test': 240,
  'flight_test': 240,
  'health_test': 300,
  'http_test': 240,
  'inspection_test': 300,
  'kept_test': 300,
  'listeners_test': 180,
  'links_under_load_test': 600,
  'lua_access_test': 240,
  'lua_domain_test': 400,
  'lua_modules_test': 240,
  'lua_tests_test': 120,
  'lua_views_test': 300,
  'lua_workflow_test': 240,
  'manual_test': 300,
  'members_test': 480,
  'metrics_test': 180,
  'schedules_test': 120,
  'node_test': 300,
  'optional_fields_test': 240,
  'own_writes_test': 300,
  'people_test': 300,
  'privacy_test': 300,
  'public_traffic_test': 180,
  'read_models_test': 300,
  'record_test': 300,
  'region_follower_test': 600,
  'region_operations_test': 600,
  'region_privacy_test': 300,
  'region_test': 900,
  'released_backups_test': 300,
  'released_test': 180,
  'repl_test': 120,
  'rest_guide_test': 120,
  'retention_test': 180,
  'rules_test': 300,
  'run_expiry_test': 600,
  'runs_test': 300,
  's3_backup_test': 600,
  'saga_faults_test': 300,
  'services_test': 300,
  'saga_timeline_test': 300,
  'sim_test': 900,
  'terminal_test': 120,
  'tls_test': 180,
  'trace_context_test': 180,
  'trace_spans_test': 240,
  'upcasting_and_deletion_test': 120,
  'usage_test': 300,
  'upgrade_test': 300,
  'vault_test': 180,
  'websocket_test': 180,
  'year_of_a_cluster_test': 600,
}
  if has_all_apps or name in bare_tests
    test('e2e ' + name, python, args: files(name + '.py'), suite: ['e2e'] + extra_suites.get(name, []) + (name in bare_tests ? ['bare'] : []),
      env: e2e_environment, depends: [bv, bv_earlier], is_parallel: name not in runs_alone, timeout: seconds)
  endif
endforeach
subdir('mqtt')
subdir('compaction')
subdir('mistakes')
subdir('patterns')
subdir('repairs')
subdir('scale')
# What it walks, the node itself tells.
contract_elements = executable('contract_elements', 'contract_elements.cpp', include_directories: root_inc, dependencies: [client_dep, typed_dep, boost_dep])
walk_environment = e2e_environment + {'BV_CONTRACT_ELEMENTS': contract_elements.full_path()}
foreach name, suites : {'door_test': ['e2e'], 'access_test': ['e2e', 'answers'], 'checked_walk_test': ['e2e', 'answers'],
    'membership_test': ['e2e'], 'saga_signals_test': ['e2e', 'answers'], 'shares_test': ['e2e'], 'trace_propagation_test': ['e2e']}
  if has_all_apps or name in bare_tests
    test('e2e ' + name, python, args: files(name + '.py'), suite: suites + (name in bare_tests ? ['bare'] : []), env: walk_environment,
      depends: [bv, contract_elements], timeout: name == 'checked_walk_test' ? 1500 : 480)
  endif
endforeach

if not has_all_apps
  subdir_done()
endif
subdir('redaction')
test('e2e rpc_test', executable('rpc_e2e_test', 'rpc_test.cpp', dependencies: [test_dep, client_dep, own_dep]),
  suite: 'e2e', env: e2e_environment, depends: bv, timeout: 120)
# Its library would need the sanitizers' own beside it.
if get_option('b_sanitize') == 'none'
  installed = [bv, client_library, platform_library, capnpc_bv]
  test('e2e client_library_test', python, args: files('client_library_test.py'), suite: ['e2e', 'answers'], env: e2e_environment,
    depends: installed, timeout: 300)
endif
test('e2e s3_seaweedfs_test', python, args: files('s3_seaweedfs_test.py'), suite: 'conda', env: e2e_environment, depends: bv, timeout: 900)
subdir('apps')
subdir('bikes')
subdir('counts')
subdir('postman')
test('e2e tutorial_test', python, args: files('tutorial_test.py'), suite: 'tutorial',
  env: {'PYTHONDONTWRITEBYTECODE': '1'}, timeout: 1800)
