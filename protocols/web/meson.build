# Web applications on HTTP's port. Their files are protocols/web/bundle/meson.build's.
http_sources += files('application.cpp', 'files.cpp', 'page_endpoint.cpp')

sources = files('protocol.cpp')
