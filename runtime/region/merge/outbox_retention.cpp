#include "runtime/region/merge/outbox_retention.hpp"

#include <algorithm>

#include "base/schema/contract.hpp"

namespace bv::runtime::region {

outbox_retention::outbox_retention(const type_list& types) {
  held_.reserve(types.size());
  for (const auto& type : types) held_.push_back({type->contract().name()});
}

retention_options outbox_retention::options(duration way_back) const {
  retention_options chosen{.way_back = std::clamp(way_back, period_min, period_max)};
  chosen.rules.reserve(held_.size());
  for (const auto& held : held_) chosen.rules.push_back({.type = held.type, .keep = chosen.way_back, .built_in = true});
  return chosen;
}

void outbox_retention::release(const log_cursor& through) {
  const std::lock_guard lock(mutex_);
  released_ = through;
}

/// No interests would mean all events.
std::vector<event_interest> outbox_retention::interests() const {
  return {{std::string(outbox_progress_key().type())}};
}

result<std::vector<retention_hold>> outbox_retention::holds(const projection_view& /*view*/, timestamp /*now*/) const {
  const std::lock_guard lock(mutex_);
  return std::vector{retention_hold{{held_}, to_text(released_)}};
}

}  // namespace bv::runtime::region
