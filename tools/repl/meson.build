# `bv repl`. Its sources are compiled with the command line.
repl_sources = []

subdir('simulated')
subdir('terminal')
subdir('embedded')
