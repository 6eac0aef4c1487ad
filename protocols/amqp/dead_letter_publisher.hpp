#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <random>
#include <string>
#include <thread>
#include <vector>

#include "protocols/amqp/confirms.hpp"
#include "protocols/amqp/connection.hpp"
#include "protocols/amqp/messages.hpp"

namespace bv::amqp {

/// Stores the dead letters of one consuming connection, and retries each until the broker has confirmed it. It has its
/// own thread and connection, so none of its failures makes the broker deliver a message again. The consumer's limits
/// bound the letters that it holds. Threads: any.
class dead_letter_publisher {
 public:
  /// It wakes `consumer_waiter` when poll() has something new. All references must outlive it.
  dead_letter_publisher(broker& target, std::string connection_name, const source_settings& source,
                        const poller& consumer_waiter, std::uint64_t seed);
  ~dead_letter_publisher();

  void add(std::vector<connector::inbound::dead_letter> letters);

  struct status {
    std::vector<connector::inbound::position> stored;  ///< since the last call
    std::optional<error> problem;                      ///< while a letter cannot be stored
  };
  status poll();

 private:
  struct unconfirmed {
    std::int64_t delivery_tag = 0;
    bool returned = false;
  };

  void run();
  result<void> connect_and_publish();
  /// Returns the delivery tags of the letters that add() has received since the last call.
  std::vector<std::int64_t> take_added();
  void publish(std::int64_t delivery_tag, connection& link);
  result<void> retry_if_due(connection& link);
  void handle(const broker_method& method);
  void settle(std::int64_t delivery_tag, bool is_stored);
  void delay_retries();
  void report(const std::optional<error>& blocked);

  broker& broker_;
  const std::string connection_name_;
  const source_settings& settings_;
  const poller& consumer_waiter_;
  poller waiter_;

  std::mutex mutex_;  ///< for the next two
  std::vector<connector::inbound::dead_letter> added_;
  status status_;

  // Used only by the thread.
  const topology topology_ = topology_of(settings_);
  record_codec codec_{settings_};
  std::mt19937_64 jitter_;
  std::map<std::int64_t, connector::inbound::dead_letter> letters_;  ///< by delivery tag
  confirm_window<unconfirmed> window_;
  std::deque<std::int64_t> failed_;       ///< in the order of their next attempts
  std::optional<std::int64_t> retrying_;  ///< the only failed letter that is in the window
  std::vector<connector::inbound::position> stored_;
  std::optional<error> problem_;
  duration retry_delay_{};
  instant retry_at_;

  std::thread thread_;
};

}  // namespace bv::amqp
