// The contents of an export's files (docs/api/analytics-export.md).
//
// Rows are JSON Lines, because a reader matches their members by name: a file from before a new field needs no change,
// and 64-bit integers stay exact if the reader is given the types, as `schema.sql` does.
#pragma once

#include <boost/json.hpp>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/schema/tables/event_table.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::tools {

inline constexpr const char* export_file_extension = ".jsonl.gz";

/// What `export.json` holds.
struct export_state {
  std::string options;  ///< those that select rows and columns, as on the command line, with the credential's tenant
  std::string cursor;   ///< the files have all selected events up to here; empty before the first batch
  std::uint64_t batches = 0;
  /// The event that was exported last, by which the log is recognized. The entity is empty if there is none.
  std::string last_entity;
  std::uint64_t last_version = 0;
  timestamp last_time;
  /// `{"order__placed": {"_event_id": "VARCHAR", ...}}`: every table and column that was ever selected.
  boost::json::object tables;
  std::vector<std::string> types = {};  ///< the aggregate types of the last run
};

std::string export_state_text(const export_state& state);
/// Error `export_state_invalid`.
result<export_state> parse_export_state(std::string_view text);
/// Adds the table, or the columns that it has gained.
void add_export_table(export_state& state, const schema::event_table& table);

/// DuckDB statements that create a view for each table. Paths are relative to the export's directory.
std::string export_schema_sql(const export_state& state, const std::function<bool(const std::string&)>& has_files);

/// `order__placed/_day=2026-11-21/00000007.jsonl.gz`
std::string export_file_path(const schema::event_table& table, timestamp event_time, std::uint64_t batch);

/// Appends one line, without the columns that are NULL. Errors: as schema::visit_row().
result<void> append_export_row(std::string& out, const schema::event_table& table, const runtime::logged_event& event);

}  // namespace bv::tools
