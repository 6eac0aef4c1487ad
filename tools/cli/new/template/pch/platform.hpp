// Compiled once, so that your own files are compiled quickly.
#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/invariant.hpp>
#include <bitvelocity/saga.hpp>
#include <bitvelocity/view.hpp>
