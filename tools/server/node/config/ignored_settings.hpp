#pragma once

#include <string>
#include <vector>

#include "tools/server/node/config/config.hpp"

namespace bv::tools {

/// One warning, with place, name and reason, for each key that is set and for which an effect rule holds. `hosted` has
/// the applications of the config.
std::vector<std::string> settings_without_effect(const node_config& config, const program& hosted);

/// The keys in which a config differs from the running one. Each is in one list.
struct config_changes {
  std::vector<std::string> live, after_restart;  ///< full names
  std::vector<std::string> ignored;              ///< warnings about changes that a restart does not apply either
};
config_changes compare_configs(const node_config& running, const node_config& next, const program& hosted);

}  // namespace bv::tools
