test('alerts_test', python, args: files('alerts_test.py'), suite: 'tidy', env: {'PYTHONDONTWRITEBYTECODE': '1'}, timeout: 300)
test('slo_rules_test', find_program('/usr/bin/python3'), args: files('slo_rules_test.py'), suite: 'tidy')
test('workflow_test', python, args: files('workflow_test.py'), suite: 'conda')
foreach name : ['helm_test.py', 'opentofu_test.py']
  test('deploy ' + name.split('.')[0], python, args: files(name), suite: 'conda', env: {'PYTHONDONTWRITEBYTECODE': '1'}, timeout: 1200)
endforeach

test('deploy service_test', python, args: files('service_test.py'), suite: 'e2e', env: e2e_environment, depends: bv, timeout: 300)
test('deploy machines_test', python, args: files('machines_test.py'), suite: ['e2e', 'answers'], env: e2e_environment, depends: [bv, bv_earlier], timeout: 900)
# Debian's Python has Debian's libraries, whichever comes first in PATH.
test('deploy kubernetes_test', find_program('/usr/bin/python3'), args: files('kubernetes_test.py'), suite: ['e2e', 'answers'], env: e2e_environment, depends: bv,
  timeout: 300)
if get_option('b_sanitize') == 'none'
  test('deploy package_test', python, args: files('package_test.py'), suite: ['e2e', 'answers'], depends: installed, timeout: 900,
    env: {'BV_BUILD': meson.project_build_root(), 'PYTHONDONTWRITEBYTECODE': '1'})
  test('deploy container_test', python, args: files('container_test.py'), suite: 'answers', depends: installed, timeout: 2400,
    env: {'BV_BUILD': meson.project_build_root(), 'PYTHONDONTWRITEBYTECODE': '1'})
endif
