cli_sources += files('accept_loss_command.cpp', 'doctor_command.cpp', 'log_check_command.cpp', 'reencrypt_command.cpp')
