base_lib = static_library('base',
  'assert.cpp', 'base64url.cpp', 'text/csv.cpp', 'ean13.cpp', 'entity_key.cpp', 'hash.cpp', 'text/html.cpp', 'mutation.cpp', 'result.cpp', 'sha256.cpp', 'text/text_file.cpp', 'time.cpp',
  'config/form.cpp', 'config/listen_address.cpp', 'config/texts.cpp',
  include_directories: root_inc, dependencies: [fmt_dep, xxhash_dep, dependency('libcrypto')])

configure_file(output: 'version.hpp', configuration: {'BV_VERSION': '"' + meson.project_version() + '"'})
