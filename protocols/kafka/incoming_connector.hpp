#pragma once

#include <condition_variable>
#include <memory>
#include <mutex>
#include <optional>
#include <thread>

#include "protocols/connector/inbound/consumer.hpp"
#include "protocols/connector/registry.hpp"
#include "protocols/kafka/client_options.hpp"
#include "protocols/kafka/settings.hpp"

namespace bv::kafka {

class group_member;

/// The thread of one `[kafka.in.NAME]` on this node. It keeps a member in the consumer group, and replaces one that
/// has failed after a backoff. Each new member reads its secrets again.
class incoming_connector {
 public:
  /// `kafka` must outlive it. It supplies the `wake` of `options`.
  incoming_connector(const settings& kafka, std::string name, client_options options);
  /// Waits for the thread.
  ~incoming_connector();

  result<void> declare(connector::registry& connectors);
  /// Errors: as inbound::consumer::make's.
  result<void> start(const edge::guard& entities);
  /// The thread commits what it has fetched, leaves the group and ends.
  void request_stop();

 private:
  /// Shared with `wake`, which the registry can call after the connector's end.
  struct signal {
    std::mutex guard;
    std::condition_variable raised;
    bool is_woken = false, is_stopping = false;
  };

  void run(std::uint64_t seed);
  /// Until the member has failed or the connector has stopped.
  result<void> serve(group_member& member);
  /// Returns whether the connector must stop.
  bool wait_until(timestamp due);

  const settings& kafka_;
  const std::string name_;
  const incoming_settings& incoming_;
  const std::shared_ptr<signal> signal_ = std::make_shared<signal>();
  client_options options_;
  std::shared_ptr<connector::incoming_control> control_;
  std::unique_ptr<connector::inbound::consumer> commands_;
  std::optional<error> failure_;  ///< of the previous member, until the current one has worked for a while
  std::thread thread_;
};

}  // namespace bv::kafka
