# `bv new`. template/ is a project as it is, called my_project.
template = []
foreach name : ['README.md', 'contracts/card.capnp', 'contracts/meson.build', 'gitignore', 'main.cpp', 'meson.build', 'node.toml', 'parts.hpp', 'pch/platform.hpp',
  'rules/card.cpp', 'sagas/gift.cpp', 'sim/gifts.toml', 'sim/never_overdrawn.cpp', 'tests/card_test.cpp', 'tests/main.cpp', 'views/holders.cpp']
  template += files('template' / name)
endforeach
template_source = custom_target(input: template, output: 'template_files.cpp',
  command: [find_program('embed_template.py'), '@OUTPUT@', meson.current_source_dir() / 'template', '@INPUT@'])
wrap_source = configure_file(input: 'wrap.cpp.in', output: 'wrap.cpp', configuration: {'wrap': fs.read('../library/bitvelocity.wrap')})
own_sources += [files('project.cpp'), template_source, wrap_source]
