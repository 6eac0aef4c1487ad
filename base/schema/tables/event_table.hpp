// Events as rows of SQL tables, for the PostgreSQL sink and for exported files (docs/api/event-tables.md).
//
// Each event type has one table, and each field one column. A name depends only on the path of its field, so a contract
// that grows never renames a column. `__` separates the parts of a path, because no name in a contract contains it:
//
//     order.placed   ->  order__placed (_event_id, ..., id, customer, lines, total__minor, total__currency, ...)
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/result.hpp"
#include "base/schema/contract.hpp"
#include "base/time.hpp"

namespace bv::schema {

enum class column_type : std::uint8_t {
  boolean,
  integer,           ///< 64 bits, signed: every integer type but UInt64
  unsigned_integer,  ///< UInt64
  real,              ///< 64 bits; may be infinite or NaN
  text,              ///< also an enum's name, and the name of a union's member
  binary,
  instant,
  json,  ///< a list, or a struct that is nested more than three deep
};

struct table_column {
  std::string name;  ///< may be a keyword of SQL, such as `by`, so quote it
  column_type type = column_type::text;
};

/// PostgreSQL's limit. A longer name is cut, and ends with a hash of the whole name.
inline constexpr std::size_t sql_name_bytes_max = 63;

/// It refers to its contract, which must outlive it.
struct event_table {
  std::string name;
  /// `_event_id`, `_shard`, `_offset`, `_time`, `_tenant`, `_entity_id`, `_version`, `_actor` and `_correlation_id`,
  /// then the fields. A new field of a nested struct appears in the middle, so match columns by name.
  std::vector<table_column> columns;
  const aggregate_contract* contract = nullptr;
  const event_type* event = nullptr;
  bool personal_fields = false;
};

/// False for the platform's own types. They hold credentials, or other entities' commands as bytes.
bool has_tables(const aggregate_contract& contract);

/// Secret and internal fields are left out, also inside JSON. So are personal fields, unless `personal_fields` is set.
event_table table_of(const aggregate_contract& contract, const event_type& event, bool personal_fields = false);

/// One event. An empty `actor` or `correlation_id` is NULL.
struct row_source {
  std::string_view event_id;  ///< schema::event_id()
  std::uint16_t shard = 0;
  std::uint64_t offset = 0;
  timestamp at;
  std::string_view tenant, entity_id;
  std::uint64_t version = 0;
  std::string_view actor;  ///< schema::cause_of()
  std::string_view correlation_id;
  bytes_view message;  ///< its root is the contract's Event union
};

struct table_cell {
  column_type type = column_type::text;
  bool is_null = false;  ///< an absent optional field or instant, or a field of another member of a union
  /// A boolean as 0 or 1; an integer; the bits of an unsigned integer; an instant in microseconds since 1970.
  std::int64_t number = 0;
  double real = 0;
  /// Binary data, text or JSON. The last two are valid UTF-8 without NUL, plain or escaped: U+FFFD replaces it.
  std::string_view text = {};
};

/// The cell is valid only during the call.
using cell_visitor = std::function<void(const table_cell&)>;

/// Calls `visit` once for each column, in order. Errors, after which the row is incomplete: `malformed_message`;
/// `unknown_member` if the message is another event, or has an enum's value that this version does not know.
result<void> visit_row(const event_table& table, const row_source& event, const cell_visitor& visit);

/// Appends a cell that is not NULL, without quotes or escapes: `true`, `-12`, `1.5e+30`, `NaN`, `-Infinity`,
/// `2026-11-21T08:00:00.25Z`, the text, or binary data as hex digits.
void append_cell(std::string& out, const table_cell& cell);

}  // namespace bv::schema
