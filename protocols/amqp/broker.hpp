#pragma once

#include <atomic>
#include <cstddef>
#include <functional>
#include <utility>

#include "protocols/access/config/secrets.hpp"
#include "protocols/amqp/settings.hpp"

namespace bv::amqp {

/// What all connections of a node share. Threads: any.
struct broker {
  broker(const config::values& node, std::function<void(const error&)> warn)
      : config(node.of<settings>()),
        secrets(node.of<access::vault_settings>(), node.of<access::settings>().authority, std::move(warn)) {}

  const settings config;
  access::secrets secrets;
  std::atomic<std::size_t> working_address = 0;  ///< the index of the last one that accepted a login; tried first
};

}  // namespace bv::amqp
