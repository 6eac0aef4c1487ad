# `bv` nodes as processes of ours, for tools that start several.
own_sources += files('child_process.cpp', 'process_cluster.cpp', 'reserved_port.cpp')
