#include "runtime/cluster/features.hpp"

#include <string>

#include "base/assert.hpp"
#include "base/entity_key.hpp"

namespace bv::runtime {
namespace {

struct entry {
  std::string_view name;
  std::uint32_t level;
};

entry entry_of(feature what) {
  switch (what) {
    case feature::lead_notice: return {"lead_notice", 2};
    case feature::log_mending: return {"log_mending", 2};
    case feature::resting_groups: return {"resting_groups", 2};
    case feature::ids_of_people: return {"ids_of_people", 3};
    case feature::retention: return {"retention", 4};
    case feature::access: return {"access", 5};
    case feature::causal_order: return {"causal_order", 6};
    case feature::deletion: return {"deletion", 6};
    case feature::replica_changes: return {"replica_changes", 7};
    case feature::log_ranges: return {"log_ranges", 7};
    case feature::run_expiry: return {"run_expiry", 7};
    case feature::partial_copies: return {"partial_copies", 7};
    case feature::placement_keys: return {"placement_keys", 7};
  }
  BV_ASSERT(false, "a feature has no level");
  return {};
}

}  // namespace

std::uint32_t level_of(feature what) { return entry_of(what).level; }
std::string_view name_of(feature what) { return entry_of(what).name; }

result<void> feature_gate::raise(std::uint32_t level) {
  auto now = level_.load(std::memory_order_relaxed);
  while (now < level && !level_.compare_exchange_weak(now, level, std::memory_order_relaxed)) {
  }
  if (level <= own_) return {};
  return failure(error_kind::conflict, "feature_level_too_low",
                 "the cluster is at feature level " + std::to_string(level) + ", but this version supports " +
                     std::to_string(own_) + ": start a newer version on this data directory");
}

result<void> feature_gate::check_id(std::string_view id) const {
  const bool has_key = !speaks(feature::placement_keys) && !placement_key_of(id).empty();
  if (!has_key && (speaks(feature::ids_of_people) || id.find_first_of("@+|'&=#") == id.npos)) return {};
  const std::string what = has_key ? "a placement key" : "@ + | ' & = #";
  return failure(error{error_kind::unavailable,
                       "cluster_upgrading",
                       "ids with " + what + " are accepted only after every node is upgraded; nothing was done",
                       {},
                       1000});
}

result<void> feature_gate::admit(const node_hello& other) const {
  if (const auto now = level(); other.feature_level < now)
    return failure(error_kind::forbidden, "feature_level_too_low",
                   "the cluster is at feature level " + std::to_string(now) + ", but node " + other.name +
                       " supports " + std::to_string(other.feature_level) +
                       ": start a newer version on its data directory");
  return {};
}

}  // namespace bv::runtime
