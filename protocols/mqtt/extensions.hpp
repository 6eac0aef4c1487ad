#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "protocols/edge/door/door.hpp"
#include "protocols/mqtt/topic_service.hpp"

namespace bv::mqtt {

/// Clients whose principal is `principal_prefix` followed by an ID. Such a client owns the topics below
/// `topic_root/ID` instead of `users/PRINCIPAL`, and may replace any session whose client ID is that ID.
struct client_kind {
  std::string principal_prefix;
  std::string topic_root;
  /// Completes or rejects an authorized login. It must not block, and calls `done` once, on any thread.
  std::function<void(edge::door&, login admitted, login_handler done)> admit;
};

/// What other protocols add to the broker in their equip(), through edge::node_behind::mqtt_extensions.
struct extensions {
  /// Each is called once when the broker starts, and may return null. The broker owns the services.
  std::vector<std::function<std::unique_ptr<topic_service>(edge::door&)>> topic_services;
  std::vector<client_kind> client_kinds;
};

}  // namespace bv::mqtt
