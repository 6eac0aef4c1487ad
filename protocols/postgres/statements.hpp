// The SQL of a sink. A function that has nothing to do returns an empty text, and each statement ends with a semicolon.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "base/schema/tables/event_table.hpp"
#include "protocols/connector/sink.hpp"

namespace bv::postgres {

/// The tables and indexes of a schema, with their columns.
using schema_columns = std::map<std::string, std::set<std::string>>;

std::string quoted_name(std::string_view name);
std::string quoted_name(std::string_view schema_name, std::string_view name);
/// A string constant. The text must not contain NUL.
std::string quoted_text(std::string_view text);

/// Creates what the table lacks. It never changes or drops a column.
std::string complete_table(std::string_view schema_name, const schema::event_table& table,
                           const schema_columns& existing);

/// The name of the trigger that rejects TRUNCATE, and of its function.
inline constexpr std::string_view truncate_trigger_name = "_reject_truncate";
std::string create_truncate_function(std::string_view schema_name);
std::string create_truncate_trigger(std::string_view schema_name, std::string_view table_name);

std::string copy_into(std::string_view schema_name, const schema::event_table& table);

/// Deletes the rows of those events that are not after `written`. The events must be ordered by shard and offset.
std::string delete_repeated(std::string_view schema_name, const schema::event_table& table,
                            std::span<const connector::message* const> events, const runtime::log_cursor& written);

/// Deletes the rows after `kept`, in the shards where it is before `written`. If the table's event deletes its entity,
/// the statement returns the shard of each row.
std::string delete_undone(std::string_view schema_name, const schema::event_table& table,
                          const runtime::log_cursor& kept, const runtime::log_cursor& written);

/// Deletes the earlier rows of those of the entities that have a row in `deletions`.
std::string delete_entities(std::string_view schema_name, const schema::event_table& table,
                            const schema::event_table& deletions, const std::set<std::string_view>& entity_ids);

}  // namespace bv::postgres
