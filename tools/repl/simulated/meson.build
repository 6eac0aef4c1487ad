# The world of `bv repl --sim`, and sessions as scenarios.
repl_simulated_library = configure_file(input: 'library.cpp.in', output: 'library.cpp', configuration: {'library': fs.read('library.lua')})
repl_sources += files('open_at_violation.cpp', 'scenario_recording.cpp', 'simulated_client.cpp', 'simulated_world.cpp', 'watched_client.cpp')
repl_sources += repl_simulated_library
