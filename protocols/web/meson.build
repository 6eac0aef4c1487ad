# Web applications on HTTP's port. Their files are web/meson.build's.
sources = files('application.cpp', 'files.cpp', 'page_endpoint.cpp', 'protocol.cpp')
needs = [pages_dep, boost_dep]
