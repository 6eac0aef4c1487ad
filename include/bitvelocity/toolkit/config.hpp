// A table in the config file. Add it with `domain::configured`, or as the `settings` of a protocol.
//
// - `table_of`: declares the keys and their types
// - `values`: the tables of a loaded config
// - `settings`: the rows that handlers read
#pragma once

#include "base/config/table.hpp"
#include "base/config/texts.hpp"
#include "base/config/values.hpp"
#include "runtime/settings.hpp"
