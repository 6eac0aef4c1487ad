project('my_project', 'cpp', version: '0.1.0',
  default_options: ['cpp_std=c++20', 'warning_level=2', 'buildtype=plain', 'unity=subprojects', 'unity_size=1000'])
add_project_arguments('-Werror=missing-field-initializers', language: 'cpp')  # catches incomplete events

bitvelocity = dependency('bitvelocity', version: '>=0.2')
bv_build = [find_program('bv-build'), '--root', meson.project_source_root(), '--build', meson.project_build_root()]
subdir('contracts')

sources = files(
  'rules/card.cpp',
  'sagas/gift.cpp',
  'sim/never_overdrawn.cpp',
  'views/holders.cpp',
)
tests = files(
  'tests/card_test.cpp',
)
scenarios = [
  'gifts',
]

parts = declare_dependency(sources: contracts_stamp, dependencies: bitvelocity,
  link_with: static_library('parts', sources, contracts_stamp, link_with: contracts_lib,
    dependencies: bitvelocity, cpp_pch: 'pch/platform.hpp'))
program = executable('my_project', 'main.cpp', dependencies: [bitvelocity, parts], install: true)
all_listed = custom_target('every source is listed', output: 'never-there', command: [bv_build, 'sources'],
  build_always_stale: true, build_by_default: true)

test('rules', executable('rules-test', 'tests/main.cpp', tests, dependencies: parts), depends: all_listed)
foreach name : scenarios
  test(name, program, args: ['sim', 'run', files('sim' / name + '.toml')], timeout: 600)
endforeach
test('released contracts', program, args: ['contracts', 'compare', 'released', 'contracts'],
  workdir: meson.project_source_root())
