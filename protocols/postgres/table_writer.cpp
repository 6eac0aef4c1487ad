// Each transaction first locks the only row of `_position`, and continues only if it is what this session stored last.
// That excludes a former leader, and detects a database that has lost transactions.
//
// Events after the stored `written` are new, so they are only copied. Earlier ones come from a replay and replace their
// rows, which fills new columns.
//
// `_position` also lists every column that a connector has written. A missing column is new if it is not listed, and
// otherwise it was dropped.
#include "protocols/postgres/table_writer.hpp"

#include <algorithm>
#include <charconv>
#include <functional>
#include <utility>

namespace bv::postgres {
namespace {

constexpr const char* position_table_name = "_position";
/// All new queries of a table wait behind an ALTER TABLE that waits for a long one.
constexpr const char* short_lock_timeout = "SET LOCAL lock_timeout = '200ms';";

tl::unexpected<error> no_valid_position(const std::string& table) {
  return failure(error_kind::conflict, "position_foreign",
                 table +
                     " is missing or invalid; choose another schema, or drop this one (a refill lacks the events that "
                     "retention has dropped)");
}

std::string position_values(const connector::sink_position& position) {
  return '(' + quoted_text(to_text(position.cursor)) + ", " + quoted_text(to_text(position.written)) + ", " +
         quoted_text(position.event_id) + ", " + quoted_text(to_rfc3339(position.event_time)) + ", now())";
}

result<connector::sink_position> parse_position(const std::vector<std::string>& values) {
  connector::sink_position position{.event_id = values[2]};
  BV_ASSIGN(position.cursor, runtime::parse_cursor(values[0]));
  BV_ASSIGN(position.written, runtime::parse_cursor(values[1], position.cursor.offsets.size()));
  BV_ASSIGN(position.event_time, parse_rfc3339(values[3]));
  return position;
}

/// Orders the events by table, shard and offset. A replay can repeat a new event within one transaction.
void sort_for_tables(std::vector<const connector::message*>& events) {
  // The types' names belong to the contracts, so their addresses tell them apart.
  std::sort(events.begin(), events.end(), [](const connector::message* left, const connector::message* right) {
    if (left->type.data() != right->type.data()) return std::less<const char*>()(left->type.data(), right->type.data());
    if (left->shard.value != right->shard.value) return left->shard.value < right->shard.value;
    return left->offset.value < right->offset.value;
  });
  const auto is_same = [](const connector::message* left, const connector::message* right) {
    return left->offset.value == right->offset.value && left->shard.value == right->shard.value;
  };
  events.erase(std::unique(events.begin(), events.end(), is_same), events.end());
}

}  // namespace

table_writer::table_writer(connection& link, std::string schema_name, const target_tables& tables)
    : link_(link),
      schema_(std::move(schema_name)),
      position_table_(quoted_name(schema_, position_table_name)),
      tables_(tables) {}

/// It reads the system catalogs, because IF NOT EXISTS would need the same privileges and locks as a change.
result<void> table_writer::prepare() {
  BV_ASSIGN(const auto columns,
            link_.run("SELECT c.relname, a.attname FROM pg_catalog.pg_namespace n"
                      " LEFT JOIN pg_catalog.pg_class c ON c.relnamespace = n.oid"
                      " LEFT JOIN pg_catalog.pg_attribute a ON a.attrelid = c.oid WHERE n.nspname = " +
                      quoted_text(schema_)));
  for (const auto& column : columns) existing_[column[0]].insert(column[1]);
  if (!existing_.contains(position_table_name)) BV_TRY(create_position_table());
  // The lock waits for a transaction that an earlier session has left in doubt.
  BV_ASSIGN(stored_, read_position(/*begins_transaction=*/true));
  BV_TRY(complete_tables());
  BV_TRY(protect_tables());
  return run_unless_empty("COMMIT");
}

/// Without a position, nothing shows which log the rows of existing tables are from.
result<void> table_writer::create_position_table() {
  for (const auto& entry : tables_)
    if (existing_.contains(entry.second.name)) return no_valid_position(position_table_);
  const auto create_schema = existing_.empty() ? "CREATE SCHEMA " + quoted_name(schema_) + ';' : std::string();
  return run_unless_empty(create_schema + "CREATE TABLE " + position_table_ +
                          " (cursor text, written text, event_id text, event_time text, updated_at timestamptz,"
                          " known_columns text[] NOT NULL DEFAULT '{}',"
                          " only_row boolean PRIMARY KEY DEFAULT true CHECK (only_row)); INSERT INTO " +
                          position_table_ + " VALUES " + position_values({}) + ';');
}

result<void> table_writer::complete_tables() {
  BV_ASSIGN(const auto listed, link_.run("SELECT unnest(known_columns) FROM " + position_table_));
  std::set<std::string> known;
  for (const auto& row : listed) known.insert(row[0]);
  std::string sql, added;
  bool refills = false;
  for (const auto& [type, table] : tables_) {
    if (!table.is_selected) continue;
    const auto found = existing_.find(table.name);
    const bool has_table = found != existing_.end();
    if (has_table && !(found->second.contains("_shard") && found->second.contains("_offset")))
      return failure(error_kind::conflict, "position_foreign",
                     "the table " + table.name + " lacks _shard or _offset; drop it, and it is filled again");
    sql += complete_table(schema_, table, existing_);
    for (const auto& column : table.columns) {
      const auto name = table.name + '.' + column.name;
      if (!known.contains(name))
        added.append(added.empty() ? "" : ",").append(quoted_text(name));
      else if (!has_table || !found->second.contains(column.name))
        refills = true;
    }
  }
  if (!added.empty())
    sql += "UPDATE " + position_table_ + " SET known_columns = known_columns || ARRAY[" + added + "];";
  if (refills) {
    for (auto& offset : stored_.cursor.offsets) offset = {};
    sql += "UPDATE " + position_table_ + " SET cursor = " + quoted_text(to_text(stored_.cursor)) + ';';
  }
  if (sql.empty()) return {};
  return run_unless_empty(short_lock_timeout + sql);
}

/// Rejecting TRUNCATE is safer than a refill, which lacks the events that retention has dropped. A schema that an
/// administrator has restored under another owner may not allow the trigger, and must still be written.
result<void> table_writer::protect_tables() {
  const auto trigger = quoted_text(truncate_trigger_name);
  BV_ASSIGN(
      const auto unprotected,
      link_.run("SELECT c.relname, EXISTS (SELECT FROM pg_catalog.pg_proc WHERE pronamespace = n.oid AND proname = " +
                trigger +
                ") FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace"
                " WHERE c.relkind = 'r' AND has_schema_privilege(n.oid, 'CREATE')"
                " AND has_table_privilege(c.oid, 'TRIGGER') AND n.nspname = " +
                quoted_text(schema_) +
                " AND NOT EXISTS (SELECT FROM pg_catalog.pg_trigger WHERE tgrelid = c.oid AND tgname = " + trigger +
                ')'));
  std::set<std::string_view> own{position_table_name};
  for (const auto& entry : tables_) own.insert(entry.second.name);
  std::string sql;
  for (const auto& row : unprotected)
    if (own.contains(row[0])) sql += create_truncate_trigger(schema_, row[0]);
  if (sql.empty()) return {};
  const bool has_function = unprotected.front()[1] == "t";
  return run_unless_empty((has_function ? "" : create_truncate_function(schema_)) + sql);
}

result<connector::sink_position> table_writer::read_position(bool begins_transaction) {
  const auto query = "SELECT cursor, written, event_id, event_time FROM " + position_table_;
  BV_ASSIGN(const auto rows, link_.run(begins_transaction ? "BEGIN; " + query + " FOR UPDATE" : query));
  if (rows.size() == 1)
    if (auto position = parse_position(rows.front())) return position;
  return no_valid_position(position_table_);
}

result<void> table_writer::require_stored_position(bool begins_transaction) {
  BV_ASSIGN(const auto found, read_position(begins_transaction));
  if (found == stored_) return {};
  return failure(error_kind::conflict, "position_moved", "the database was restored, or another node writes to it");
}

result<void> table_writer::check_position() { return require_stored_position(/*begins_transaction=*/false); }

result<void> table_writer::run_in_transaction(const std::string& statements) {
  if (statements.empty()) return {};
  BV_TRY(require_stored_position(/*begins_transaction=*/true));
  return run_unless_empty(statements + "COMMIT");
}

result<void> table_writer::write(std::vector<const connector::message*> events, connector::sink_position position,
                                 const std::string& corrections) {
  BV_TRY(require_stored_position(/*begins_transaction=*/true));
  if (position.written.epoch != stored_.written.epoch) BV_TRY(remove_undone(position));
  sort_for_tables(events);
  for (message_span rest = events; !rest.empty();) {
    const auto type = rest.front()->type;
    std::size_t count = 1;
    while (count < rest.size() && rest[count]->type.data() == type.data()) ++count;
    BV_TRY(write_table(tables_.at(type), rest.first(count)));
    rest = rest.subspan(count);
  }
  BV_TRY(remove_deleted_entities(events));
  BV_TRY(link_.run(corrections + "UPDATE " + position_table_ +
                   " SET (cursor, written, event_id, event_time, updated_at) = " + position_values(position) +
                   "; COMMIT"));
  stored_ = std::move(position);
  return {};
}

/// If a restore has brought a deleted entity back, its shard is delivered again, because its rows are gone.
result<void> table_writer::remove_undone(connector::sink_position& position) {
  for (const auto& [type, table] : tables_) {
    const auto sql = exists(table) ? delete_undone(schema_, table, position.written, stored_.written) : "";
    if (sql.empty()) continue;
    BV_ASSIGN(const auto shards, link_.run(sql));
    for (const auto& row : shards) {
      std::size_t shard = 0;
      std::from_chars(row[0].data(), row[0].data() + row[0].size(), shard);
      position.cursor.offsets.at(shard) = {};
    }
  }
  return {};
}

result<void> table_writer::write_table(const target_table& table, message_span events) {
  BV_TRY(run_unless_empty(delete_repeated(schema_, table, events, stored_.written)));
  std::string rows;
  for (const auto* const event : events) rows += event->body;
  return link_.copy(copy_into(schema_, table), rows);
}

/// Also after repeated events: the log keeps a deleted entity's events for a while, and a replay sends them.
result<void> table_writer::remove_deleted_entities(message_span events) {
  std::map<const schema::aggregate_contract*, std::set<std::string_view>> candidates;
  const target_table* table = nullptr;
  for (const auto* const event : events) {
    if (!table || table->event->type.data() != event->type.data()) table = &tables_.at(event->type);
    if (table->event->deletes ||
        (table->contract->deletable() && event->offset <= stored_.written.offsets[event->shard.value]))
      candidates[table->contract].insert(event->key.substr(event->entity_type.size() + 1));
  }
  std::string sql;
  for (const auto& [contract, ids] : candidates)
    for (const auto& deletion : contract->events())
      for (const auto& earlier : contract->events())
        if (deletion.deletes && !earlier.deletes && exists(tables_.at(earlier.type)))
          sql += delete_entities(schema_, tables_.at(earlier.type), tables_.at(deletion.type), ids);
  return run_unless_empty(sql);
}

result<void> table_writer::run_unless_empty(const std::string& statements) {
  if (!statements.empty()) BV_TRY(link_.run(statements));
  return {};
}

bool table_writer::exists(const target_table& table) const {
  return table.is_selected || existing_.contains(table.name);
}

}  // namespace bv::postgres
