#include "protocols/postgres/statements.hpp"

#include "base/hash.hpp"

namespace bv::postgres {
namespace {

std::string_view sql_type_of(schema::column_type type) {
  switch (type) {
    case schema::column_type::boolean: return "boolean";
    case schema::column_type::integer: return "bigint";
    case schema::column_type::unsigned_integer: return "numeric(20)";
    case schema::column_type::real: return "double precision";
    case schema::column_type::binary: return "bytea";
    case schema::column_type::instant: return "timestamptz";
    case schema::column_type::json: return "jsonb";
    case schema::column_type::text: break;
  }
  return "text";
}

void add_item(std::string& list, const std::string& item, std::string_view separator = ", ") {
  if (!list.empty()) list += separator;
  list += item;
}

}  // namespace

std::string quoted_name(std::string_view name) {
  std::string sql = "\"";
  for (const char c : name) sql.append(c == '"' ? 2 : 1, c);
  return sql + '"';
}

std::string quoted_name(std::string_view schema_name, std::string_view name) {
  return quoted_name(schema_name) + '.' + quoted_name(name);
}

/// The form with E does not depend on the setting `standard_conforming_strings`.
std::string quoted_text(std::string_view text) {
  std::string sql = "E'";
  for (const char c : text) sql.append(c == '\'' || c == '\\' ? 2 : 1, c);
  return sql + '\'';
}

std::string complete_table(std::string_view schema_name, const schema::event_table& table,
                           const schema_columns& existing) {
  const auto found = existing.find(table.name);
  const bool is_new = found == existing.end();
  std::string columns, sql;
  for (const auto& column : table.columns) {
    if (!is_new && found->second.contains(column.name)) continue;
    add_item(columns, (is_new ? "" : "ADD COLUMN ") + quoted_name(column.name) + ' ');
    columns += sql_type_of(column.type);
  }
  const auto name = quoted_name(schema_name, table.name);
  if (is_new)
    sql = "CREATE TABLE " + name + " (" + columns + ", PRIMARY KEY (_shard, _offset));";
  else if (!columns.empty())
    sql = "ALTER TABLE " + name + ' ' + columns + ';';
  // The table's name may have the greatest length already.
  const auto index = "_entity_id_" + to_hex(hash128(table.name));
  if (table.contract->deletable() && !existing.contains(index))
    sql += "CREATE INDEX " + index + " ON " + name + " (_entity_id);";
  return sql;
}

std::string create_truncate_function(std::string_view schema_name) {
  return "CREATE FUNCTION " + quoted_name(schema_name, truncate_trigger_name) +
         "() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN"
         " RAISE EXCEPTION 'a connector writes %, and would not notice that it was emptied', TG_TABLE_NAME"
         " USING HINT = 'Drop an event table or the schema instead. The connector fills it again, except for the events"
         " that retention has dropped.'; END $$;";
}

std::string create_truncate_trigger(std::string_view schema_name, std::string_view table_name) {
  return "CREATE TRIGGER " + quoted_name(truncate_trigger_name) + " BEFORE TRUNCATE ON " +
         quoted_name(schema_name, table_name) + " EXECUTE FUNCTION " + quoted_name(schema_name, truncate_trigger_name) +
         "();";
}

std::string copy_into(std::string_view schema_name, const schema::event_table& table) {
  std::string columns;
  for (const auto& column : table.columns) add_item(columns, quoted_name(column.name));
  return "COPY " + quoted_name(schema_name, table.name) + " (" + columns + ") FROM STDIN;";
}

/// The range alone would also delete rows whose events retention has dropped. `+ 0` leaves only the range to the index,
/// so that a list of thousands does not make the planner scan the table.
std::string delete_repeated(std::string_view schema_name, const schema::event_table& table,
                            std::span<const connector::message* const> events, const runtime::log_cursor& written) {
  std::string sql;
  for (auto next = events.begin(); next != events.end();) {
    const auto& first = **next;
    std::string offsets;
    std::uint64_t last = 0;
    for (; next != events.end() && (*next)->shard == first.shard; ++next) {
      if ((*next)->offset > written.offsets[first.shard.value]) continue;
      last = (*next)->offset.value;
      add_item(offsets, std::to_string(last), ",");
    }
    if (offsets.empty()) continue;
    sql.append("DELETE FROM ").append(quoted_name(schema_name, table.name));
    sql.append(" WHERE _shard = ").append(std::to_string(first.shard.value));
    sql.append(" AND _offset BETWEEN ").append(std::to_string(first.offset.value));
    sql.append(" AND ").append(std::to_string(last));
    sql.append(" AND _offset + 0 = ANY('{").append(offsets).append("}');");
  }
  return sql;
}

std::string delete_undone(std::string_view schema_name, const schema::event_table& table,
                          const runtime::log_cursor& kept, const runtime::log_cursor& written) {
  std::string ranges;
  for (std::size_t shard = 0; shard < written.offsets.size(); ++shard)
    if (const auto last = kept.offsets[shard]; last < written.offsets[shard])
      add_item(ranges, "(_shard = " + std::to_string(shard) + " AND _offset > " + std::to_string(last.value) + ')',
               " OR ");
  if (ranges.empty()) return {};
  return "DELETE FROM " + quoted_name(schema_name, table.name) + " WHERE " + ranges +
         (table.event->deletes ? " RETURNING _shard;" : ";");
}

std::string delete_entities(std::string_view schema_name, const schema::event_table& table,
                            const schema::event_table& deletions, const std::set<std::string_view>& entity_ids) {
  std::string ids;
  for (const auto id : entity_ids) add_item(ids, quoted_text(id));
  if (ids.empty()) return {};
  return "DELETE FROM " + quoted_name(schema_name, table.name) + " t USING " +
         quoted_name(schema_name, deletions.name) + " d WHERE d._entity_id IN (" + ids +
         ") AND t._entity_id = d._entity_id AND t._tenant = d._tenant AND t._version < d._version;";
}

}  // namespace bv::postgres
