// An application groups domains, adapters and subcommands under a name that `[node] apps` switches on.
//
//     return bv::run(count, words, {"shop", "1.0"}, {cards_domain()}, {{"loyalty", {.domains = {"cards"}}}});
#pragma once

#include <bitvelocity/program.hpp>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "protocols/edge/protocol.hpp"

namespace bv {

class subcommand_registry;

/// The parts of one application.
struct app {
  /// The applications that are switched on with this one.
  std::vector<std::string> required = {};
  /// The stored names of its domains. Several applications may list the same domain.
  std::vector<std::string> domains = {};
  /// They start after the platform's protocols.
  std::vector<edge::protocol> protocols = {};
  /// Each is called for each domain of the platform and the applications, so that the application can add to it.
  std::vector<void (*)(domain&)> extensions = {};
  /// Its sagas call the primary service: the external service that the program supplies to all domains.
  bool calls_primary_service = false;
  /// Each adds subcommands to the program, also if the application is off. See <bitvelocity/command.hpp>.
  std::vector<void (*)(subcommand_registry&)> commands = {};
};

/// Applications by name. A name consists of lowercase letters, digits and underscores.
using app_map = std::map<std::string, app, std::less<>>;

/// As `run` in <bitvelocity/program.hpp>. A domain that one of `apps` lists is hosted only while that application is on.
/// Without `[node] apps`, all of `apps` are on.
int run(int count, char** words, const program_name& called, std::vector<domain> domains, const app_map& apps);

}  // namespace bv
