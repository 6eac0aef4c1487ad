#include "tools/cli/analytics/export_format.hpp"

#include <algorithm>
#include <cmath>
#include <exception>
#include <utility>

#include "base/schema/json/envelope.hpp"
#include "base/schema/json/json.hpp"

namespace bv::tools {
namespace {

constexpr int export_format_version = 1;

const char* duckdb_type(schema::column_type type) {
  switch (type) {
    case schema::column_type::boolean: return "BOOLEAN";
    case schema::column_type::integer: return "BIGINT";
    case schema::column_type::unsigned_integer: return "UBIGINT";
    case schema::column_type::real: return "DOUBLE";
    case schema::column_type::binary: return "BLOB";
    case schema::column_type::instant: return "TIMESTAMPTZ";
    case schema::column_type::json: return "JSON";
    case schema::column_type::text: break;
  }
  return "VARCHAR";
}

/// read_json() fails if no file matches, so a table without files selects typed NULLs.
std::string duckdb_view(const std::string& table, const boost::json::object& columns, bool has_files) {
  std::string selected, stored;
  for (const auto& column : columns) {
    const auto name = '"' + std::string(column.key()) + '"';
    const std::string type = column.value().as_string().c_str();
    const bool is_hex = type == "BLOB";
    if (!has_files)
      selected.append("NULL::").append(type).append(" AS ");
    else if (is_hex)
      selected.append("unhex(").append(name).append(") AS ");
    selected.append(name).append(", ");
    stored.append(stored.empty() ? "" : ", ").append(name).append(": '").append(is_hex ? "VARCHAR" : type).append("'");
  }
  const auto head = "CREATE OR REPLACE VIEW \"" + table + "\" AS\n  SELECT " + selected;
  if (!has_files) return head + "NULL::DATE AS _day WHERE false;\n";
  return head + "_day\n  FROM read_json('" + table + "/*/*" + export_file_extension +
         "', format = 'newline_delimited', hive_partitioning = true,\n    columns = {" + stored + "});\n";
}

void append_export_value(std::string& out, const schema::table_cell& cell) {
  if (cell.type == schema::column_type::text) return schema::append_json_string(out, cell.text);
  const bool is_quoted = cell.type == schema::column_type::instant || cell.type == schema::column_type::binary ||
                         (cell.type == schema::column_type::real && !std::isfinite(cell.real));
  if (is_quoted) out += '"';
  schema::append_cell(out, cell);
  if (is_quoted) out += '"';
}

}  // namespace

std::string export_state_text(const export_state& state) {
  const boost::json::object object{{"format", export_format_version},
                                   {"options", state.options},
                                   {"cursor", state.cursor},
                                   {"batches", state.batches},
                                   {"lastEntity", state.last_entity},
                                   {"lastVersion", state.last_version},
                                   {"lastTimeNs", state.last_time.ns},
                                   {"tables", state.tables},
                                   {"types", boost::json::value_from(state.types)}};
  return boost::json::serialize(object) + "\n";
}

result<export_state> parse_export_state(std::string_view text) {
  const auto invalid_state = [](const char* why) {
    return failure(error_kind::conflict, "export_state_invalid", std::string("export.json ") + why);
  };
  constexpr const char* damaged = "is damaged; export to a new directory";
  try {
    const auto json = boost::json::parse(text);
    if (json.at("format").to_number<int>() != export_format_version)
      return invalid_state("has a format that this version does not know; use the version that wrote it");
    export_state state{.options = json.at("options").as_string().c_str(),
                       .cursor = json.at("cursor").as_string().c_str(),
                       .batches = json.at("batches").to_number<std::uint64_t>(),
                       .last_entity = json.at("lastEntity").as_string().c_str(),
                       .last_version = json.at("lastVersion").to_number<std::uint64_t>(),
                       .last_time = timestamp{json.at("lastTimeNs").to_number<std::int64_t>()},
                       .tables = json.at("tables").as_object()};
    if (const auto* types = json.as_object().if_contains("types"))
      state.types = boost::json::value_to<std::vector<std::string>>(*types);
    for (const auto& table : state.tables)
      for (const auto& column : table.value().as_object())
        if (!column.value().is_string()) return invalid_state(damaged);
    if (!runtime::parse_cursor(state.cursor)) return invalid_state(damaged);
    return state;
  } catch (const std::exception&) {
    return invalid_state(damaged);
  }
}

void add_export_table(export_state& state, const schema::event_table& table) {
  auto& entry = state.tables[table.name];
  auto& columns = entry.is_object() ? entry.get_object() : entry.emplace_object();
  for (const auto& column : table.columns) columns[column.name] = duckdb_type(column.type);
}

std::string export_schema_sql(const export_state& state, const std::function<bool(const std::string&)>& has_files) {
  std::string sql = "-- Generated by bv analytics export. In this directory, run: duckdb -init schema.sql\n";
  for (const auto& table : state.tables) {
    const std::string name(table.key());
    sql += duckdb_view(name, table.value().as_object(), has_files(name));
  }
  return sql;
}

std::string export_file_path(const schema::event_table& table, timestamp event_time, std::uint64_t batch) {
  constexpr std::size_t date_size = 10, batch_digits = 8;
  auto number = std::to_string(batch);
  number.insert(0, batch_digits - std::min(number.size(), batch_digits), '0');
  return table.name + "/_day=" + to_rfc3339(event_time).substr(0, date_size) + "/" + number + export_file_extension;
}

result<void> append_export_row(std::string& out, const schema::event_table& table, const runtime::logged_event& event) {
  const auto id = schema::event_id(event.shard.value, event.offset.value, event.epoch);
  const schema::row_source source{.event_id = id,
                                  .shard = event.shard.value,
                                  .offset = event.offset.value,
                                  .at = event.at,
                                  .tenant = event.entity.tenant(),
                                  .entity_id = event.entity.id(),
                                  .version = event.version,
                                  .actor = schema::cause_of(*table.contract, event.principal).actor,
                                  .correlation_id = event.correlation,
                                  .message = event.payload};
  auto column = table.columns.begin();
  const char* separator = "{\"";
  const auto visited = schema::visit_row(table, source, [&](const schema::table_cell& cell) {
    const auto& name = (column++)->name;
    if (cell.is_null) return;
    out.append(std::exchange(separator, ",\"")).append(name).append("\":");
    append_export_value(out, cell);
  });
  if (!visited) return failure({error_kind::internal, visited.error().code, visited.error().message, "event " + id});
  out += "}\n";
  return {};
}

}  // namespace bv::tools
