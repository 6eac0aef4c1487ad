test('notifications formats', executable('notifications_formats_test', '../../protocols/notifications/push_cipher_test.cpp', '../../protocols/smtp/mail_message_test.cpp',
  '../../protocols/notifications/expiring_map_test.cpp', '../../protocols/notifications/pusher_test.cpp', '../../protocols/smtp/rejection_test.cpp',
  include_directories: root_inc, dependencies: [test_dep, access_dep]), suite: 'protocols/notifications')

# Debian's Python is the one that has aiosmtpd.
push_modules = custom_target('push_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
foreach name, suites : {'letters_test': ['e2e', 'answers'], 'sending_test': ['e2e'], 'outside_services_test': ['e2e']}
  test('notifications ' + name, find_program('/usr/bin/python3'), args: files(name + '.py'), suite: suites, depends: [bv, push_modules], timeout: 400,
    env: {'BV_BINARY': bv.full_path(), 'PYTHONDONTWRITEBYTECODE': '1', 'PYTHONPATH': meson.project_source_root() / 'tests/e2e',
          'NODE_MODULES': meson.current_build_dir() / 'node_modules'})
endforeach
