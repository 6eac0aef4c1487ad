#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <thread>

#include "protocols/amqp/broker.hpp"
#include "protocols/amqp/socket.hpp"
#include "protocols/connector/inbound/consumer.hpp"
#include "protocols/connector/registry.hpp"

namespace bv::amqp {

/// The connector `[amqp.in.NAME]` on one node: a thread that consumes the queue and reconnects with a backoff.
class source {
 public:
  source(std::shared_ptr<broker> target, const std::string& name);
  ~source();

  result<void> declare(connector::registry& connectors);
  /// `entities` must live until join() has returned. Errors: those of inbound::consumer::make().
  result<void> start(const edge::guard& entities);
  /// The thread takes no more messages, and briefly waits for those that it has.
  void request_stop();
  void join();

 private:
  class session;
  void run();
  void report(const std::optional<error>& dead_letter_problem = {});

  const std::shared_ptr<broker> broker_;
  const std::string name_, id_;
  const source_settings& settings_;
  const std::shared_ptr<poller> waiter_ = std::make_shared<poller>();
  std::shared_ptr<connector::incoming_control> control_;
  std::unique_ptr<connector::inbound::consumer> consumer_;
  std::uint64_t seed_ = 0;
  std::optional<error> problem_;  ///< what ended the last session, until another one has worked
  std::thread thread_;
};

}  // namespace bv::amqp
