#pragma once

#include <bitvelocity/window.hpp>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/schema/types.hpp"
#include "runtime/log/projection.hpp"

struct lua_State;

namespace bv::repl {

/// The `windows` of a read model. The name of a series refers to its key.
using window_series_by_name = std::map<std::string, window_series, std::less<>>;

/// One tenant's rows of a read model, for the time of one call of a script. A row is kept as JSON, which has no
/// numbers that another version of the script would give otherwise.
struct view_rows {
  const schema::struct_type& type;
  std::string_view tenant;
  const window_series_by_name& windows;
  timestamp now;                                    ///< when the event was recorded, or the time of the query
  runtime::projection_rows* changed = nullptr;      ///< for an event: get, list, put, remove
  const runtime::projection_view* asked = nullptr;  ///< for a query: get, list, page
  std::size_t limit = 0;                            ///< of a page; 0: the query answers something else
  std::optional<std::string> cursor = {};
  std::size_t scanned_rows = 0, scanned_bytes = 0;  ///< by this call
};

/// Pushes the `rows` of scripts. They are those that were last pushed on this machine, whoever has kept a function of
/// them: so each call of a script pushes them first.
void push_rows(lua_State* in, view_rows& rows);

}  // namespace bv::repl
