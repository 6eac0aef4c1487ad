# `bv` nodes as processes of ours, for tools that start several.
host_sources += files('child_process.cpp')
own_sources += files('process_cluster.cpp', 'reserved_port.cpp')
