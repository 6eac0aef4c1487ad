#pragma once

#include <string>
#include <vector>

#include "protocols/edge/protocol.hpp"
#include "sagas/engine/domain.hpp"

namespace bv {

class subcommand_registry;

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
  /// Its sagas call the primary service: the external service that the program supplies to all domains.
  bool calls_primary_service = false;
  /// Each adds subcommands to the program, also if the application is off. See <bitvelocity/command.hpp>.
  std::vector<void (*)(subcommand_registry&)> commands = {};
};

}  // namespace bv
