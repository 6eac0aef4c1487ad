#pragma once

#include <string>
#include <vector>

#include "protocols/edge/protocol.hpp"
#include "sagas/engine/domain.hpp"

namespace bv {

/// What `[node] apps` switches on under one name. actors/NAME/app.cpp defines it as `bv::apps::NAME()`.
struct app {
  /// The applications that are switched on with this one.
  std::vector<std::string> required = {};
  /// The stored names of its domains. Several applications may list the same domain.
  std::vector<std::string> domains = {};
  /// They start after the platform's protocols.
  std::vector<edge::protocol> protocols = {};
  /// Each is called for each built-in domain, so that the application can add to it.
  std::vector<void (*)(domain&)> extensions = {};
  /// Its sagas call the payment processor, so it needs the payment providers of actors/shared.
  bool takes_payments = false;
};

}  // namespace bv
