#include "tools/server/lua/defined/row_scans.hpp"

#include <algorithm>
#include <limits>

#include "runtime/common/listing.hpp"
#include "tools/server/lua/defined/core/messages.hpp"
#include "tools/server/lua/defined/row_keys.hpp"
#include "tools/server/lua/interpreter/convert.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"
#include "tools/server/lua/interpreter/sandbox/machine.hpp"

namespace bv::repl {
namespace {

/// The instructions that a handler gains for each scanned row, and for each of its bytes.
constexpr std::uint64_t steps_per_scanned_row = 2000, steps_per_scanned_byte = 2;
/// A page also ends with this many bytes, so that its response fits into a message.
constexpr std::size_t row_page_bytes_max = std::size_t{2} << 20;
constexpr std::size_t scan_chunk_rows_max = 256;
constexpr int scan_prefix_index = 2, scan_options_index = 3;

/// The rows of an event handler, for common::read_index().
class handler_rows_view final : public runtime::projection_view {
 public:
  explicit handler_rows_view(const runtime::projection_rows* rows) : rows_(rows) {}
  result<std::optional<bytes>> get(bytes_view key) const override { return rows_->get(key); }
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override {
    return rows_->scan(from, until, reverse, visit);
  }
  runtime::projection_status status() const override { return {}; }

 private:
  const runtime::projection_rows* rows_;
};

struct row_scan {
  common::index_range range;
  bool is_page = false;
  std::size_t limit = std::numeric_limits<std::size_t>::max();
  std::optional<bytes> last_place = {};  ///< the scan continues after it
};

/// Applies the option `name`, whose value is on top of the stack.
void read_scan_option(lua_State* in, std::string_view name, row_scan& scan) {
  auto& range = scan.range;
  if (name == "from" || name == "to" || name == "after" || name == "before") {
    auto bound = with_key_parts({}, in, -1);
    if (bound.empty()) raise_invalid(in, "wrong_type", "`" + std::string(name) + "` needs at least one key part");
    if (name == "to" || name == "after") bound += after_key_parts;
    if (name == "from" || name == "after")
      range.first = std::max(range.first, bound);
    else
      range.last = std::min(range.last, bound);
  } else if (name == "descending") {
    range.descending = lua_toboolean(in, -1) != 0;
  } else if (name == "limit" && !scan.is_page) {
    const auto limit = lua_type(in, -1) == LUA_TNUMBER ? lua_tointeger(in, -1) : -1;
    if (limit < 0 || static_cast<lua_Number>(limit) != lua_tonumber(in, -1))
      raise_invalid(in, "wrong_type", "`limit` must be an integer of 0 or more");
    scan.limit = static_cast<std::size_t>(limit);
  } else if (name != "where") {
    raise_invalid(in, "unknown_field",
                  std::string(scan.is_page ? "rows:page takes" : "rows:list takes `limit`,") +
                      " `from`, `to`, `after`, `before`, `descending` and `where`, not `" + std::string(name) + "`");
  }
}

/// Replaces the options on the stack with the function `where`, or nil.
row_scan scan_given(lua_State* in, const view_rows& rows, bool is_page) {
  row_scan scan{.range = {.prefix = with_key_parts(bytes(rows.tenant) + '/', in, scan_prefix_index),
                          .last = bytes(1, after_key_parts)},
                .is_page = is_page};
  lua_settop(in, scan_options_index);
  if (lua_isnil(in, scan_options_index)) return scan;
  luaL_checktype(in, scan_options_index, LUA_TTABLE);
  for (lua_pushnil(in); lua_next(in, scan_options_index) != 0; lua_pop(in, 1))
    read_scan_option(in, lua_type(in, -2) == LUA_TSTRING ? text_at(in, -2) : "", scan);
  lua_getfield(in, scan_options_index, "where");
  lua_replace(in, scan_options_index);
  return scan;
}

bool may_scan(const view_rows& rows) {
  return rows.scanned_rows < scanned_rows_max && rows.scanned_bytes < scanned_bytes_max;
}

/// Pushes the row if `where` accepts it.
bool push_row_if_wanted(lua_State* in, view_rows& rows, bytes_view stored) {
  auto& lua = machine::of(in);
  if (may_scan(rows)) lua.grant(steps_per_scanned_row + steps_per_scanned_byte * stored.size());
  ++rows.scanned_rows;
  rows.scanned_bytes += stored.size();
  lua.charge(in, stored.size());
  push_json_text(in, stored, &rows.type, unknown_fields::omit);  // it may be of another revision
  if (lua_isnil(in, scan_options_index)) return true;
  lua_pushvalue(in, scan_options_index);
  lua_pushvalue(in, -2);
  lua_call(in, 1, 1);
  const bool wanted = lua_toboolean(in, -1) != 0;
  lua_pop(in, wanted ? 1 : 2);
  return wanted;
}

/// Pushes a list of rows. Returns whether a limit has ended the scan before its range. A page reads on until the first
/// row of the next page, so that `where` does not leave that page empty.
bool push_scanned_rows(lua_State* in, view_rows& rows, row_scan& scan) {
  const handler_rows_view of_handler(rows.changed);
  const auto& source = rows.asked ? *rows.asked : of_handler;
  const auto& lua = machine::of(in);
  lua_newtable(in);
  std::size_t count = 0, size_bytes = 0, scanned = 0, requested = 0;
  for (auto chunk = std::min(scan.limit, scan_chunk_rows_max) + 1;; chunk = std::min(4 * chunk, scan_chunk_rows_max)) {
    for (auto entries = value_or_raise(in, common::read_index(source, scan.range, scan.last_place, chunk));
         auto& entry : entries) {
      if (!scan.is_page && count == scan.limit) return false;
      if (!scan.is_page && !may_scan(rows)) return true;
      // A costly `where` must leave the query enough instructions for its response.
      if (scan.is_page && scanned > 0 && (!may_scan(rows) || lua.steps_left() < lua.bounds().steps_max / 4))
        return true;
      if (push_row_if_wanted(in, rows, entry.value)) {
        if (scan.is_page && (count == scan.limit || size_bytes >= row_page_bytes_max)) {
          lua_pop(in, 1);
          return true;
        }
        lua_rawseti(in, -2, static_cast<lua_Integer>(++count));
        size_bytes += entry.value.size();
      }
      ++scanned;
      scan.last_place = std::move(entry.place);
    }
    requested += chunk;
    if (scanned < requested) return false;
  }
}

}  // namespace

void push_row_list(lua_State* in, view_rows& rows) {
  auto scan = scan_given(in, rows, false);
  if (push_scanned_rows(in, rows, scan))
    raise(in, {error_kind::too_large,
               "script_limit",
               "a handler can scan at most " + std::to_string(scanned_rows_max) + " rows and " +
                   std::to_string(scanned_bytes_max >> 20) +
                   " MiB: give rows:list a key range or a `limit`, use rows:page, or keep totals in a row",
               {}});
}

void push_row_page(lua_State* in, view_rows& rows) {
  if (rows.limit == 0)
    raise_invalid(in, "not_allowed",
                  std::string(rows.asked ? "a query with its own `answer`" : "an event handler") +
                      " cannot be paginated: use rows:list");
  auto scan = scan_given(in, rows, true);
  scan.limit = rows.limit;
  const char mark = scan.range.descending ? 'd' : 'a';
  if (rows.cursor && !rows.cursor->empty())
    scan.last_place = value_or_raise(in, common::from_cursor(mark, *rows.cursor));
  const bool has_more = push_scanned_rows(in, rows, scan);
  lua_createtable(in, 0, 3);
  lua_insert(in, -2);
  lua_setfield(in, -2, "items");
  has_more ? push_text(in, common::to_cursor(mark, *scan.last_place)) : lua_pushnil(in);
  lua_setfield(in, -2, "next_cursor");
}

}  // namespace bv::repl
