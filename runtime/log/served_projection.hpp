#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "runtime/log/projection.hpp"
#include "runtime/log/reader_progress.hpp"
#include "storage/table.hpp"

namespace bv::runtime {

class served_projection;
using read_model_list = std::shared_ptr<const std::vector<const served_projection*>>;

/// Stands in front of a table that has only the rows of some shards. As projection_view.
class row_source {
 public:
  using row_visitor = std::function<bool(bytes_view key, bytes_view value)>;

  virtual ~row_source() = default;
  virtual result<std::optional<bytes>> get(bytes_view key) const = 0;
  /// `count_expected` 0: not known.
  virtual result<void> scan(bytes_view from, bytes_view until, bool reverse, std::size_t count_expected,
                            const row_visitor& visit) const = 0;
  virtual void expect(bytes key) const = 0;
  [[nodiscard]] virtual bool is_partial() const = 0;
  /// Whether the rows of the entity's shard are on this node.
  [[nodiscard]] virtual bool has_rows_of(const entity_key&) const = 0;
};

/// The served side of a projection, shared by its runner and the readers. Threads: any.
class served_projection final : public projection_view {
 public:
  /// What the runner tells.
  struct progress {
    bool rebuilding = false;
    std::uint64_t rebuilt = 0;
    std::string failed;
    std::optional<failed_event> stopped_at = {};
    event_order order = event_order::causal;
    /// The table is open, and the log is its only source.
    bool follows_log = false;
    bool per_shard = false;
  };

  using catch_up = std::function<void(const std::function<void(result<void>)>& done)>;
  using round_starter = std::function<void(read_model_list, std::function<void(result<void>)> done)>;

  served_projection(std::string name, const event_log& log, bool remote, round_starter rounds)
      : name_(std::move(name)), log_(log), remote_(remote), rounds_(std::move(rounds)) {}

  result<std::optional<bytes>> get(bytes_view key) const override;
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override;
  result<void> scan_first(bytes_view from, bytes_view until, bool reverse, std::size_t count,
                          const std::function<bool(bytes_view, bytes_view)>& visit) const override;
  [[nodiscard]] bool is_partial() const override;
  void expect(bytes_view key) const override;
  projection_status status() const override;
  void when_caught_up(const std::function<void(result<void>)>& done) const override;
  /// As when_caught_up(), but waits for any read model.
  void when_level(const std::function<void(result<void>)>& done) const;
  /// Null unless the table is tagged.
  [[nodiscard]] std::shared_ptr<const row_source> source() const;

  /// As gateway::when_current(), for some read models of this one's node.
  void when_current(read_model_list models, std::function<void(result<void>)> done) const {
    rounds_(std::move(models), std::move(done));
  }
  /// True only if the table has all events that are on this node now.
  [[nodiscard]] bool is_current() const;
  /// Of the served table; its runner updates them.
  [[nodiscard]] const std::shared_ptr<reader_progress>& positions() const { return positions_; }

  /// How when_level() reaches the runner; null after the runner has ended.
  void connect(catch_up runner);
  void serve(std::shared_ptr<storage::table> table, std::shared_ptr<const row_source> source = {});
  void publish(progress made);
  /// All reads fail with `why` from now on.
  void withdraw(const error& why);

 private:
  /// Also sets `source`.
  result<std::shared_ptr<storage::table>> table(std::shared_ptr<const row_source>& source) const;

  const std::string name_;
  const event_log& log_;
  const bool remote_;
  const round_starter rounds_;
  const std::shared_ptr<reader_progress> positions_ = std::make_shared<reader_progress>(log_.shard_count());
  mutable std::mutex mutex_;
  catch_up runner_;
  std::shared_ptr<storage::table> table_;
  std::shared_ptr<const row_source> source_;
  progress progress_;
  std::optional<error> withdrawn_;
};

}  // namespace bv::runtime
