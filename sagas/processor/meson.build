# What sagas ask for money, and a stand-in for it.
processor_lib = static_library('processor', 'authorization.cpp', 'calls.cpp', 'mock.cpp', include_directories: root_inc, dependencies: [sagas_engine_dep, actors_common_dep])
processor_dep = declare_dependency(link_with: processor_lib, include_directories: root_inc, dependencies: [sagas_engine_dep, actors_common_dep])
