base_sources = files(
  'assert.cpp', 'ean13.cpp', 'entity_key.cpp', 'hash.cpp', 'mutation.cpp', 'result.cpp',
  'sha256.cpp', 'time.cpp', 'trace_context.cpp',
  'config/form.cpp', 'config/listen_address.cpp', 'config/texts.cpp',
  'probes/probe.cpp',
  'text/base64.cpp', 'text/csv.cpp', 'text/html.cpp', 'text/text_file.cpp',
)

configure_file(output: 'version.hpp',
  configuration: {'BV_VERSION': '"' + meson.project_version() + '"', 'BV_BUILD_KIND': '"' + build_kind + '"'})
