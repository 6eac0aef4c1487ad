# Web applications on HTTP's port. They are made later, of the contracts of all domains (web/), and tools/program hands them over.
web_lib = static_library('bv_web', 'application.cpp', 'files.cpp', 'page_endpoint.cpp', 'protocol.cpp',
  include_directories: root_inc, dependencies: [pages_dep, boost_dep])
web_dep = declare_dependency(link_with: web_lib, include_directories: root_inc, dependencies: pages_dep)
