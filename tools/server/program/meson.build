# What every program on the platform speaks.
host_sources += files('platform.cpp')

# The one of this repository.
own_sources += files('whole_program.cpp')
