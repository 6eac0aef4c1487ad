#pragma once

#include <span>
#include <string>
#include <vector>

#include "protocols/postgres/connection.hpp"
#include "protocols/postgres/statements.hpp"
#include "protocols/postgres/target_tables.hpp"

namespace bv::postgres {

/// The transactions of one session on one schema. After an error it is unusable.
/// Errors: those of the connection; `position_moved`; `position_foreign` if the position is missing or unreadable.
class table_writer {
 public:
  /// `link` and `tables` must outlive it.
  table_writer(connection& link, std::string schema_name, const target_tables& tables);

  /// Creates the missing tables and columns, and reads the position. If one of them was dropped, the cursor returns to
  /// the beginning of the log.
  result<void> prepare();
  /// Stores the rows and the position, as connector::sink::commit() describes. stored() can then be before `position`.
  /// The statements in `corrections` run after the rows are stored, in the same transaction.
  result<void> write(std::vector<const connector::message*> events, connector::sink_position position,
                     const std::string& corrections);
  /// Runs statements under the same lock and check of the position.
  result<void> run_in_transaction(const std::string& statements);
  /// Notices a lost connection, or a database that was restored, while there is nothing to write.
  result<void> check_position();

  [[nodiscard]] const connector::sink_position& stored() const { return stored_; }
  /// What the schema had before prepare() added to it.
  [[nodiscard]] const schema_columns& existing() const { return existing_; }

 private:
  using message_span = std::span<const connector::message* const>;

  result<connector::sink_position> read_position(bool begins_transaction);
  result<void> create_position_table();
  result<void> complete_tables();
  result<void> protect_tables();
  result<void> require_stored_position(bool begins_transaction);
  result<void> remove_undone(connector::sink_position& position);
  result<void> write_table(const target_table& table, message_span events);
  result<void> remove_deleted_entities(message_span events);
  result<void> run_unless_empty(const std::string& statements);
  [[nodiscard]] bool exists(const target_table& table) const;

  connection& link_;
  const std::string schema_, position_table_;
  const target_tables& tables_;
  schema_columns existing_;
  connector::sink_position stored_;
};

}  // namespace bv::postgres
