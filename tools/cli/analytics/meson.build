# `bv analytics export`: events as files for DuckDB and other tools.
cli_sources += files('export_command.cpp', 'export_directory.cpp', 'export_format.cpp', 'export_reader.cpp')
