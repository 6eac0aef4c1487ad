// Precompiled header, which speeds up the compilation of your own files.
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/invariant.hpp>
#include <bitvelocity/saga.hpp>
#include <bitvelocity/view.hpp>
