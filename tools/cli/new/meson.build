# `bv new`. Each directory is a project as it is, called my_project; template/ is the one in C++.
template = []
foreach directory, names : {
  'template': ['README.md', 'contracts/card.capnp', 'contracts/meson.build', 'gitignore', 'main.cpp', 'meson.build', 'node.toml', 'parts.hpp',
    'pch/platform.hpp', 'rules/card.cpp', 'sagas/gift.cpp', 'sim/gifts.toml', 'sim/never_overdrawn.cpp', 'tests/card_test.cpp', 'tests/main.cpp',
    'views/holders.cpp'],
  'lua': ['README.md', 'gitignore', 'luarc.json', 'node.toml', 'sim/bookings.toml', 'src/booking.lua', 'src/confirmation.lua', 'src/main.lua',
    'src/my_bookings.lua', 'tests/booking_test.lua', 'types/aggregates.lua', 'types/read_models.lua', 'types/sagas.lua', 'types/tests.lua',
    'types/values.lua'],
  'typescript': ['README.md', 'contracts/booking.capnp', 'contracts/types.capnp', 'gitignore', 'node.toml', 'package.json', 'sim/bookings.toml',
    'src/booking.ts', 'src/confirmation.ts', 'src/main.ts', 'src/my_bookings.ts', 'tests/booking.test.ts', 'tests/crash.test.ts',
    'tests/service.ts', 'tests/tsconfig.json', 'tsconfig.json'],
}
  foreach name : names
    template += files(directory / name)
  endforeach
endforeach
template_source = custom_target(input: template, output: 'template_files.cpp',
  command: [find_program('embed_template.py'), '@OUTPUT@', meson.current_source_dir(), '@INPUT@'])
wrap_source = configure_file(input: 'wrap.cpp.in', output: 'wrap.cpp', configuration: {'wrap': fs.read('../library/bitvelocity.wrap')})
own_sources += [files('project.cpp'), template_source, wrap_source]
