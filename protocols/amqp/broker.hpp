#pragma once

#include <atomic>
#include <cstddef>
#include <mutex>
#include <set>
#include <string>

#include "protocols/access/config/secrets.hpp"
#include "protocols/amqp/settings.hpp"
#include "protocols/edge/environment.hpp"

namespace bv::amqp {

/// What all connections of a node share. Threads: any.
class broker {
 public:
  explicit broker(const edge::environment& node)
      : config(node.config.of<settings>()),
        secrets(node.config.of<access::vault_settings>(), node.config.of<access::settings>().authority,
                [warn = node.warn](const error& problem) {
                  warn("cannot read the broker's password", {{"why", problem.message}});
                }),
        warn_(node.warn) {}

  /// Once for each queue. AMQP does not show whether the queue has the policy already.
  void warn_of_delivery_limit(const std::string& queue) {
    if (const std::lock_guard lock(mutex_); !warned_queues_.insert(queue).second) return;
    warn_("a queue was declared without x-delivery-limit, so RabbitMQ 4 may remove a message after 20 deliveries",
          {{"queue", queue},
           {"remedy", "apply a policy with delivery-limit = -1, or delete the queue while it is empty"}});
  }

  const settings config;
  access::secrets secrets;
  std::atomic<std::size_t> working_address = 0;  ///< the index of the last one that accepted a login; tried first

 private:
  const decltype(edge::environment::warn) warn_;
  std::mutex mutex_;
  std::set<std::string> warned_queues_;
};

}  // namespace bv::amqp
