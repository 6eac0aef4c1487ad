// rows:list and rows:page. A scan brings its own instructions, so its bounds are numbers of rows and bytes, which are
// the same on every node and in every rebuild.
#pragma once

#include <cstddef>

#include "tools/server/lua/defined/view_rows.hpp"

namespace bv::repl {

/// Of all scans in one call of a handler. A page ends there with a cursor, and a list fails.
inline constexpr std::size_t scanned_rows_max = 50'000, scanned_bytes_max = std::size_t{32} << 20;

/// The stack has the rows, the prefix and the options. Each pushes the method's result.
void push_row_list(lua_State* in, view_rows& rows);
void push_row_page(lua_State* in, view_rows& rows);

}  // namespace bv::repl
