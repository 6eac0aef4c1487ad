#pragma once

#include "base/bytes.hpp"

namespace bv::runtime {

/// The key of a row that differs between a read model's table and the table that a rebuild replaces it with. The row is
/// absent before the table's first write, and in tables that version 0.3.0 or earlier created.
inline constexpr bytes_view table_identity_key("\0table", 6);

}  // namespace bv::runtime
