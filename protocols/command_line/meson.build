# What subcommands share. actors/meson.build compiles it together with the applications' subcommands.
command_sources = files('log_reading.cpp', 'subcommand.cpp', 'text/plain_text.cpp', 'text/render.cpp', 'text/table.cpp')
