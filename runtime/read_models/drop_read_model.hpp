#pragma once

#include <string>

#include "storage/table.hpp"

namespace bv::runtime {

/// Removes the tables of a read model that is not running. The next one of that name starts at the first event.
result<void> drop_read_model(storage::table_store& tables, const std::string& name);

}  // namespace bv::runtime
