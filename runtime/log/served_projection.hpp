#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "runtime/log/projection.hpp"
#include "storage/table.hpp"

namespace bv::runtime {

/// The served side of a projection, shared by its runner and the readers. Threads: any.
class served_projection final : public projection_view {
 public:
  /// What the runner tells.
  struct progress {
    std::uint64_t through = 0;  ///< offsets of all shards together
    bool rebuilding = false;
    std::uint64_t rebuilt = 0;
    std::string failed;
    std::optional<failed_event> stopped_at = {};
    event_order order = event_order::causal;
  };

  using catch_up = std::function<void(const std::function<void(result<void>)>& done)>;

  served_projection(std::string name, const event_log& log, bool remote = false)
      : name_(std::move(name)), log_(log), remote_(remote) {}

  result<std::optional<bytes>> get(bytes_view key) const override;
  result<void> scan(bytes_view from, bytes_view until, bool reverse,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override;
  projection_status status() const override;
  void when_caught_up(const std::function<void(result<void>)>& done) const override;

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
  mutable std::mutex mutex_;
  catch_up runner_;
  std::shared_ptr<storage::table> table_;
  progress progress_;
  std::optional<error> withdrawn_;
};

}  // namespace bv::runtime
