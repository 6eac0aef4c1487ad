#include "sim/run/timer_audit.hpp"

#include <algorithm>

#include "runtime/user_code.hpp"
#include "sagas/engine/domain.hpp"
#include "sagas/engine/schedules/schedules.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::sim {

timer_audit::timer_audit(const domain_list& hosted, timestamp healthy_since, duration clock_lag)
    : healthy_since_(healthy_since), clock_lag_(clock_lag) {
  static const auto schedule_type = sagas::schedule::make_type(nullptr);  // only replays
  types_.emplace(sagas::schedule::type_name, schedule_type.get());
  if (!hosted) return;
  for (const auto& domain : *hosted)
    for (const auto& type : domain.aggregates) types_.emplace(type->contract().name(), type.get());
}

void timer_audit::add(const observed_record& record) {
  const auto found = types_.find(record.entity.type());
  if (found == types_.end() || record.events.empty()) return;
  const auto& type = *found->second;
  const entity_id id{record.node, record.entity};
  auto& timer = entities_[id];
  if (!timer.state) timer.state = type.create();
  const auto replay = [&]() -> result<timestamp> {
    for (const auto& event : record.events) BV_TRY(type.replay(*timer.state, event.payload));
    return type.contract().deletes(record.events.back().ordinal) ? timestamp{} : type.wake_at(*timer.state);
  };
  // The node runs the same code, and reports it if that fails.
  const auto due = runtime::run_user_code([&] { return place_of(record); }, replay).value_or(timestamp{});
  if (due == timer.due) return;
  check(id, timer, record.committed_at, fired_late_);
  timer.due = due;
  timer.set_at = record.committed_at;
}

bool timer_audit::pending(timestamp due_by) const {
  return std::ranges::any_of(entities_, [&](const auto& entry) {
    return entry.second.due != timestamp{} && entry.second.due <= due_by - clock_lag_;
  });
}

std::vector<std::string> timer_audit::late(timestamp now) const {
  auto messages = fired_late_;
  for (const auto& [id, timer] : entities_) check(id, timer, now, messages);
  return messages;
}

void timer_audit::check(const entity_id& id, const entity_timer& timer, timestamp now,
                        std::vector<std::string>& messages) const {
  const auto limit = now - delay_max;
  if (timer.due == timestamp{} || timer.due > limit - clock_lag_ || std::max(timer.set_at, healthy_since_) > limit)
    return;
  messages.push_back(node_name(id.first) + " " + std::string(id.second.type_and_id()) + ": the timer due at " +
                     to_rfc3339(timer.due) + " was still pending at " + to_rfc3339(now) +
                     "; it did not fire, or its command was rejected or did not change what wake_up returns");
}

}  // namespace bv::sim
