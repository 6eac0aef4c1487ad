#pragma once

#include <algorithm>
#include <sstream>
#include <string>
#include <vector>

#include "sim/plan/plan.hpp"
#include "storage/expiry.hpp"

namespace bv::sim {

/// The types that `[retention] type` names.
inline std::vector<std::string> retained_types(const short_log& retention) {
  std::vector<std::string> types;
  std::istringstream words(retention.type);
  for (std::string type; words >> type;) types.push_back(type);
  return types;
}

inline bool expires_runs(const plan& what) {
  return std::ranges::count(retained_types(what.ends), storage::expiring_type) > 0;
}

}  // namespace bv::sim
