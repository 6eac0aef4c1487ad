if not has_all_apps
  subdir_done()
endif
typescript_modules = custom_target('typescript_modules', kwargs: npm_modules, input: [web / 'package.json', web / 'package-lock.json'])
sdk_dump = executable('sdk_dump', 'sdk_dump.cpp', extra_files: 'awkward.capnp', dependencies: [sdk_dep, schema_compatibility_dep])
foreach name, suites : {'types': ['tools'], 'calls': ['e2e', 'answers'], 'events': ['e2e', 'answers'], 'callers': ['e2e', 'answers']}
  test('sdk ' + name, node, suite: suites, timeout: 400, depends: [bv, sdk_dump, typescript_modules, access_modules],
    args: ['--test-reporter=spec', files(name + '_test.mjs'), bv, sdk_dump, meson.current_build_dir() / 'node_modules',
           fs.parent(access_modules.full_path()) / 'node_modules'])
endforeach
