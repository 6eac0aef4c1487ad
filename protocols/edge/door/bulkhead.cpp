#include "protocols/edge/door/bulkhead.hpp"

#include <algorithm>
#include <utility>

#include "base/hash.hpp"
#include "runtime/limits.hpp"

namespace bv::edge {
namespace {

std::size_t share_of(std::size_t room, std::uint32_t percent) { return std::max<std::size_t>(1, room * percent / 100); }

tl::unexpected<error> used_up(const std::string& whose) {
  return failure({error_kind::overloaded,
                  "overloaded",
                  "too many requests " + whose + "are in flight; nothing was done",
                  {},
                  runtime::limits{}.overloaded_retry_after_ms});
}

}  // namespace

bulkhead::bulkhead(std::size_t room, const shares& each)
    : of_caller_max_(share_of(room, each.caller_percent)),
      of_wire_max_(share_of(room, each.wire_percent)),
      of_all_max_(share_of(room, each.all_percent)) {}

result<bulkhead::place> bulkhead::take(const caller& who) {
  if (who.is_operator() && who.tenant() == entity_key::default_tenant) return place{};
  const place wanted{hash64(who.actor()) + 31 * hash64(who.tenant()), hash64(who.wire()), true};
  const std::lock_guard lock(guard_);
  auto& of_wire = of_wires_[wanted.wire];
  auto entry = of_callers_.find(wanted.caller);
  if (entry != of_callers_.end() && entry->second >= of_caller_max_) return used_up("from " + who.principal() + " ");
  if (of_wire >= of_wire_max_) return used_up("over " + who.wire() + " ");
  if (of_all_ >= of_all_max_) return used_up("");
  if (entry == of_callers_.end() && spare_) {
    spare_.key() = wanted.caller;
    entry = of_callers_.insert(std::exchange(spare_, {})).position;
  }
  ++(entry == of_callers_.end() ? of_callers_[wanted.caller] : entry->second);
  ++of_wire;
  ++of_all_;
  return wanted;
}

void bulkhead::give_back(const place& taken) {
  if (!taken.counted) return;
  const std::lock_guard lock(guard_);
  if (const auto entry = of_callers_.find(taken.caller); --entry->second == 0) spare_ = of_callers_.extract(entry);
  --of_wires_[taken.wire];
  --of_all_;
}

}  // namespace bv::edge
