#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/tables/event_table.hpp"
#include "protocols/connector/settings.hpp"

namespace bv::postgres {

struct target_table : schema::event_table {
  bool is_selected = false;
};

/// The tables of all event types, by event_type::type. One that is not selected can exist from an earlier config.
using target_tables = std::map<std::string_view, target_table>;

/// A type's `$Bv.deletes` events are selected with any of its other events. An invalid filter selects nothing.
target_tables target_tables_of(std::span<const schema::aggregate_contract* const> contracts,
                               const connector::outgoing_settings& settings);

/// Appends one line in the text format of COPY. Errors: those of schema::visit_row().
result<void> append_copy_row(std::string& out, const schema::event_table& table, const schema::row_source& event);

}  // namespace bv::postgres
