// Reads a tenant's retained messages for new subscriptions. They are rows of the main partition, so the read model must
// first have every retained message that the subscription will not get as an ordinary one:
//
//   all partitions are current ──▶ main has received their retained messages ──▶ the read model has applied them
//
// With one partition, only the last step is needed.
#pragma once

#include <functional>
#include <optional>

#include "base/threads/remote_rows.hpp"
#include "protocols/mqtt/domain/broker/forwarder.hpp"
#include "runtime/log/served_projection.hpp"

namespace bv::mqtt {

/// Where a scan of the retained messages of one filter stands.
struct retained_cursor {
  std::string from;  ///< the first topic that has not been looked at
  bool at_end = false;
  bool is_fetching = false;
  std::shared_ptr<remote_rows> fetched = {};
};

/// The first topic after `topic` that can match the filter, or one before that. `topic` itself does not match.
std::string next_candidate(std::string_view filter, std::string_view topic);

/// Server's thread only.
class retained_reader {
 public:
  /// All must outlive it.
  retained_reader(const server_environment& env, std::string_view tenant, const partition_links& links);

  /// Whether a subscription that exists now cannot have a retained message.
  [[nodiscard]] bool is_empty() const;
  /// Whether such a subscription can read() at once.
  [[nodiscard]] bool is_ready() const;
  /// Calls `done` when it can.
  void when_ready(std::function<void()> done);
  /// Calls `done` when the main partition has received that message of another one.
  void when_received(std::uint64_t sequence, completion done);
  /// Continues what waited for an event, or has failed.
  void advance(bool retries);

  /// The next matching messages in the order of their topics; possibly none before the end. Nothing if they are not
  /// available now. `wake` may then be called when it is worth trying again.
  std::optional<std::vector<broker::sequenced>> read(std::string_view filter,
                                                     const std::shared_ptr<retained_cursor>& cursor,
                                                     const std::function<void()>& wake);

 private:
  enum class phase : std::uint8_t { idle, asking, reading_logs, awaiting_relay, failed };

  [[nodiscard]] const session_store& main_store() const { return links_.front()->store(); }
  void begin_round();
  void read_logs();
  void await_read_model();
  result<void> scan(
      std::string_view from, std::string_view until,
      const std::function<bool(std::string_view topic, const std::function<broker::sequenced()>&)>& visit) const;

  const server_environment& env_;
  const std::shared_ptr<const runtime::served_projection> rows_;
  const bytes key_prefix_;
  const partition_links& links_;
  const callback_guard callbacks_;
  phase phase_ = phase::idle;
  std::vector<std::function<void()>> waiting_, in_round_;
  std::vector<std::uint64_t> awaited_;  ///< by partition: an offset of its shard, and then a sequence number
  std::multimap<std::uint64_t, completion> unreceived_;
};

}  // namespace bv::mqtt
