test('alerts_test', python, args: files('alerts_test.py'), suite: 'tidy', env: {'PYTHONDONTWRITEBYTECODE': '1'}, timeout: 300)
test('slo_rules_test', find_program('/usr/bin/python3'), args: files('slo_rules_test.py'), suite: 'tidy')
test('workflow_test', find_program('/usr/bin/python3'), args: files('workflow_test.py'), suite: 'conda', env: {'PYTHONDONTWRITEBYTECODE': '1'},
  timeout: 600)
test('deploy argo_cd_test', find_program('/usr/bin/python3'), args: files('argo_cd_test.py'), suite: 'conda', env: {'PYTHONDONTWRITEBYTECODE': '1'},
  timeout: 600)
test('deploy alertmanager_test', find_program('/usr/bin/python3'), args: files('alertmanager_test.py'), suite: 'observability', timeout: 300,
  env: {'PYTHONDONTWRITEBYTECODE': '1', 'PYTHONPATH': meson.project_source_root() / 'tests/observability'})
test('deploy datasources_test', find_program('/usr/bin/python3'), args: files('datasources_test.py'), suite: ['e2e', 'answers'], env: e2e_environment,
  depends: bv, timeout: 300)
if has_all_apps
  test('deploy compose_test', python, args: files('compose_test.py'), suite: 'conda', env: e2e_environment, depends: bv, timeout: 600)
endif
foreach name : ['helm_test.py', 'opentofu_test.py']
  test('deploy ' + name.split('.')[0], python, args: files(name), suite: 'conda', env: {'PYTHONDONTWRITEBYTECODE': '1'}, timeout: 1200)
endforeach

test('deploy service_test', python, args: files('service_test.py'), suite: 'e2e', env: e2e_environment, depends: bv, timeout: 300)
test('deploy machines_test', python, args: files('machines_test.py'), suite: ['e2e', 'answers'], env: e2e_environment, depends: [bv, bv_earlier], timeout: 900)
if has_all_apps
  test('deploy profiled_build_test', python, args: files('profiled_build_test.py'), suite: ['e2e', 'answers'], env: e2e_environment, depends: bv, timeout: 300)
endif
# Debian's Python has Debian's libraries, whichever comes first in PATH.
test('deploy kubernetes_test', find_program('/usr/bin/python3'), args: files('kubernetes_test.py'), suite: ['e2e', 'answers'], env: e2e_environment, depends: bv,
  timeout: 300)
if get_option('b_sanitize') == 'none'
  test('deploy package_test', python, args: files('package_test.py'), suite: ['e2e', 'answers'], depends: installed, timeout: 900,
    env: {'BV_BUILD': meson.project_build_root(), 'PYTHONDONTWRITEBYTECODE': '1'})
  test('deploy container_test', python, args: files('container_test.py'), suite: 'answers', depends: installed, timeout: 2400,
    env: {'BV_BUILD': meson.project_build_root(), 'PYTHONDONTWRITEBYTECODE': '1'})
endif
