#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/edge/contract_book.hpp"
#include "protocols/edge/live/listener.hpp"
#include "protocols/edge/live/signal_table.hpp"

namespace bv::runtime {
class ephemeral_channel;
}

namespace bv::edge {

/// Checks a `$signal` command against its contract, which the runtime does for other commands, and returns it without
/// unknown fields. Errors: `signal_too_large`, and those of schema::message_draft.
result<bytes> validate_signal(const schema::aggregate_contract& contract, const schema::command_type& command,
                              bytes_view message);

/// Carries signals and notices to all nodes, and keeps the signals for queries. It checks no permissions. Threads: any.
class signal_exchange : public std::enable_shared_from_this<signal_exchange> {
 public:
  using receiver = std::function<void(ephemeral_message)>;

  /// `channel` must outlive it. If it is null, messages stay on this node.
  signal_exchange(contract_book contracts, runtime::ephemeral_channel* channel, std::function<timestamp()> now);

  /// Starts receiving. Call it once, before anything is sent. `deliver` must not block.
  void connect(receiver deliver);

  /// `message` has passed validate_signal(). This node has the signal when the call returns.
  result<void> send_signal(const entity_key& entity, const schema::command_type& command, std::string_view sender,
                           bytes_view message);
  result<void> send_notice(const entity_key& entity, std::string_view text);

  /// As runtime::asking::signals.
  [[nodiscard]] std::vector<runtime::active_signal> active(const entity_key& entity, std::string_view name) const;

 private:
  result<void> publish(const entity_key& entity, std::string_view name, std::string_view sender, bytes_view body);
  result<void> receive(bytes_view payload);

  const contract_book contracts_;
  runtime::ephemeral_channel* const channel_;
  const std::function<timestamp()> now_;
  receiver deliver_;
  std::shared_ptr<const void> subscription_;
  mutable std::mutex mutex_;
  signal_table table_;
};

}  // namespace bv::edge
