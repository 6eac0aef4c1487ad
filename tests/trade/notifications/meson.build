test('notifications formats', executable('notifications_formats_test', '../../protocols/notifications/push_cipher_test.cpp', '../../protocols/smtp/mail_message_test.cpp',
  '../../protocols/notifications/expiring_map_test.cpp', '../../protocols/notifications/pusher_test.cpp', '../../protocols/smtp/rejection_test.cpp',
  include_directories: root_inc, dependencies: [test_dep, access_dep]), suite: 'protocols/notifications')

# Debian's Python is the one that has aiosmtpd.
push_modules = custom_target('push_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
notifications_test = {'depends': [bv, push_modules], 'timeout': 400, 'env': e2e_environment + {
  'PYTHONPATH': e2e_environment['PYTHONPATH'] + ':' + meson.current_source_dir(), 'NODE_MODULES': meson.current_build_dir() / 'node_modules'}}
foreach name, suites : {'sending_test': ['e2e'], 'outside_services_test': ['e2e']}
  if has_all_apps or 'bare' in suites
    test('notifications ' + name, debian_python, args: files(name + '.py'), suite: suites, kwargs: notifications_test)
  endif
endforeach
