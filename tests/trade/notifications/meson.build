unit_tests += {'notifications formats': {'program': 'protocols', 'suite': 'protocols/notifications',
  'sources': files('../../protocols/notifications/push_cipher_test.cpp', '../../protocols/smtp/mail_message_test.cpp',
    '../../protocols/notifications/expiring_map_test.cpp', '../../protocols/notifications/pusher_test.cpp',
    '../../protocols/smtp/rejection_test.cpp')}}

# Debian's Python is the one that has aiosmtpd.
push_modules = custom_target('push_modules', kwargs: npm_modules, input: ['package.json', 'package-lock.json'])
notifications_test = {'depends': [bv, push_modules], 'timeout': 400, 'env': e2e_environment + {
  'PYTHONPATH': e2e_environment['PYTHONPATH'] + ':' + meson.current_source_dir(), 'NODE_MODULES': meson.current_build_dir() / 'node_modules'}}
foreach name : ['sending_test', 'outside_services_test']
  test('notifications ' + name, debian_python, args: files(name + '.py'), suite: ['e2e', 'bare'], kwargs: notifications_test)
endforeach
