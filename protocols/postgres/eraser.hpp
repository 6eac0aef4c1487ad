#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/edge/door/checks.hpp"
#include "protocols/postgres/personal_columns.hpp"
#include "protocols/postgres/table_writer.hpp"

namespace bv::postgres {

/// Where a connector with personal fields learns of erasures.
struct erasure_source {
  runtime::event_log& log;  ///< as stored: personal fields are encrypted
  std::shared_ptr<edge::personal_keys> keys;
  std::string tenant;                           ///< "*": all
  std::function<void(std::size_t)> on_applied;  ///< receives the number of destroyed keys
};

/// Empties the personal fields of erased users in one schema, during one session. After an error it is unusable.
/// Errors: those of the writer and of reading the log.
class eraser {
 public:
  /// `writer` must be prepared. All references must outlive it.
  eraser(const erasure_source& source, table_writer& writer, std::string schema_name, const target_tables& tables);

  /// Reads which erasures the schema has, and creates the table for that.
  result<void> prepare(connection& link);
  /// Looks for new erasures, and works on them for a short time. Call it only after the position has been accepted.
  result<void> advance();
  /// Whether advance() has more to do.
  [[nodiscard]] bool is_scanning() const { return scan_.has_value(); }
  /// The statements to run after these events' rows are stored: they may have been decrypted before an erasure.
  result<std::string> corrections_for(std::span<const connector::message* const> events) const;

 private:
  struct scan {
    std::vector<erased_user> users;
    std::uint64_t issuer_version = 0;  ///< of the last event that it applies
    std::uint16_t shard = 0;
    storage::event_offset after = {};
  };

  [[nodiscard]] result<scan> read_erasures(std::uint64_t after_version) const;
  result<void> start_scan();
  result<void> scan_page();
  result<void> finish_scan();
  /// Empty if the event has no erased field.
  result<std::string> correction_for(const runtime::logged_event& event) const;

  const erasure_source& source_;
  table_writer& writer_;
  const std::string schema_, progress_table_;
  std::map<std::pair<std::string_view, std::uint16_t>, personal_columns> columns_;  ///< by entity type and ordinal
  std::vector<runtime::event_interest> interests_;                                  ///< the same events
  const target_tables& tables_;
  std::uint64_t issuer_version_ = 0;  ///< all erasures up to it are applied
  std::optional<scan> scan_;
  runtime::log_cursor scan_end_;  ///< of the latest scan: later events are decrypted after its erasures
};

}  // namespace bv::postgres
