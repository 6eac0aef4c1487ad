# `bv sagas check` and the repairs of `bv deadletters`.
cli_sources += files('check_command.cpp', 'repair_commands.cpp', 'replay_check.cpp', 'unfinished_runs.cpp')
