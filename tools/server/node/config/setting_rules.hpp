#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "tools/server/node/config/setting_index.hpp"

namespace bv::tools {

/// Keys that have no effect while a condition holds.
struct effect_rule {
  /// `table` is the selected table that is being checked.
  using condition = std::function<bool(const setting_index& settings, const std::string& table)>;

  key_selection selected;
  condition holds;
  std::string_view reason;  ///< completes "because ..."
  std::string_view outcome = "has no effect";
};
/// Only the first rule that holds for a key is reported.
std::vector<effect_rule> effect_rules();

/// Keys that a restart does not apply once their table has been used.
struct first_start_rule {
  key_selection selected;
  std::string_view remedy;
};
std::span<const first_start_rule> first_start_rules();

enum class sharing_scope { cluster, both_regions };
/// Keys that need the same value on all nodes. For a repeated table, the names of its subtables must be equal too.
struct sharing_rule {
  key_selection selected;
  sharing_scope scope = sharing_scope::cluster;
};
std::span<const sharing_rule> sharing_rules();

}  // namespace bv::tools
