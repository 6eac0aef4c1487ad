# A node in the process of `bv repl --embedded`.
repl_sources += files('embedded_node.cpp')
