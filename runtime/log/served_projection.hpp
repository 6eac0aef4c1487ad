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
  };

  using catch_up = std::function<void(const std::function<void(result<void>)>& done)>;
  using round_starter = std::function<void(read_model_list, std::function<void(result<void>)> done)>;

  served_projection(std::string name, const event_log& log, bool remote, round_starter rounds)
      : name_(std::move(name)), log_(log), remote_(remote), rounds_(std::move(rounds)) {}

  result<std::optional<bytes>> get(bytes_view key) const override;
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override;
  projection_status status() const override;
  void when_caught_up(const std::function<void(result<void>)>& done) const override;

  /// As gateway::when_current(), for some read models of this one's node.
  void when_current(read_model_list models, std::function<void(result<void>)> done) const {
    rounds_(std::move(models), std::move(done));
  }
  /// True only if the table has all events that are on this node now.
  [[nodiscard]] bool is_current() const;
  /// Changes whenever another table is served, as after a rebuild.
  [[nodiscard]] std::uint64_t tables_served() const { return tables_served_; }
  /// Of the served table; its runner updates them.
  [[nodiscard]] const std::shared_ptr<reader_progress>& positions() const { return positions_; }

  /// How when_caught_up() reaches the runner of a remote read model; null after the runner has ended.
  void connect(catch_up runner);
  void serve(std::shared_ptr<storage::table> table);
  void publish(progress made);
  /// All reads fail with `why` from now on.
  void withdraw(const error& why);

 private:
  result<std::shared_ptr<storage::table>> table() const;

  const std::string name_;
  const event_log& log_;
  const bool remote_;
  const round_starter rounds_;
  const std::shared_ptr<reader_progress> positions_ = std::make_shared<reader_progress>(log_.shard_count());
  std::atomic<std::uint64_t> tables_served_{0};
  mutable std::mutex mutex_;
  catch_up runner_;
  std::shared_ptr<storage::table> table_;
  progress progress_;
  std::optional<error> withdrawn_;
};

}  // namespace bv::runtime
