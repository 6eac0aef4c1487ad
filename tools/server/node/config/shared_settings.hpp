#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "tools/server/node/config/setting_rules.hpp"

namespace bv::tools {

/// Digests of the settings that must be equal on all nodes. A hello has no room for the values. The upper half of a
/// digest identifies the setting and the lower half its value, so nodes compare only the settings that both know.
class shared_settings {
 public:
  /// `hosted` has the applications of the config.
  shared_settings(const node_config& config, const program& hosted, sharing_scope scope);

  [[nodiscard]] std::vector<std::uint64_t> digests() const;
  /// The full names of the settings for which a peer has another value.
  [[nodiscard]] std::vector<std::string> differences(std::span<const std::uint64_t> peer_digests) const;

 private:
  std::map<std::string, std::uint64_t> digests_;  ///< by full name
};

}  // namespace bv::tools
