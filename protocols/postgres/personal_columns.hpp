// The SQL that empties personal fields. As in statements.hpp, a function that has nothing to do returns an empty text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/tables/event_table.hpp"

namespace bv::postgres {

/// The columns of a table that can contain a personal field: texts, and JSON that has other fields too.
struct personal_columns {
  const schema::event_table* table = nullptr;
  std::vector<std::size_t> indexes;  ///< into the table's columns, ascending
};

/// `table` must include personal fields, and outlive the result.
personal_columns personal_columns_of(const schema::event_table& table);

/// Sets the columns of the event's row to the values in its message, if there is such a row. Of `event`, it needs only
/// the ID, the place in the log and the message. Errors: those of schema::visit_row().
result<std::string> update_personal_columns(std::string_view schema_name, const personal_columns& columns,
                                            const schema::row_source& event);

/// A part of one shard's log.
struct offset_range {
  std::uint16_t shard = 0;
  std::uint64_t after = 0, through = 0;
  std::vector<std::uint64_t> retained = {};  ///< the offsets in it that still have an event
};

struct erased_user {
  std::string tenant, principal;
};

/// For rows whose events retention has dropped, and that the users own or have caused: empties their texts, and sets
/// their JSON to NULL.
std::string clear_dropped_rows(std::string_view schema_name, const personal_columns& columns, const offset_range& range,
                               const std::vector<erased_user>& users);

}  // namespace bv::postgres
