# The applications, as files in the program. make.py tells what they are made of.
web_files = custom_target('web_files', input: 'make.py', output: 'web_files.cpp', depfile: 'web_files.d', depends: web_installed,
  depend_files: '../../http/embed/embed.py',
  command: [find_program('python3'), '@INPUT@', '@OUTPUT@', '@DEPFILE@', '@PRIVATE_DIR@', web_modules, client_of_tree, included_apps])
web_files_dep = declare_dependency(link_with: static_library('web_files', web_files, cpp_args: cold, dependencies: http_dep))
