#include "sagas/engine/timeline/event_window.hpp"

#include <algorithm>
#include <utility>

namespace bv::sagas {
namespace {

std::uint64_t search_end(std::uint64_t version) { return version - std::min(version, event_window::search_events_max); }

/// The attempt that begins with this event, if one does.
std::optional<step_position> position_after(const run::event& event, timestamp at) {
  if (const auto* failed = std::get_if<run::attempt_failed>(&event))
    return step_position{failed->step, failed->failed_attempts + 1, failed->retry_at};
  if (const auto* planned = std::get_if<run::step_planned>(&event)) return step_position{planned->step, 1, at};
  if (const auto* done = std::get_if<run::step_done>(&event)) return step_position{done->step + 1U, 1, at};
  if (const auto* began = std::get_if<run::compensation_began>(&event)) return step_position{began->from, 1, at};
  if (const auto* undone = std::get_if<run::step_undone>(&event); undone && undone->step > 0)
    return step_position{undone->step - 1U, 1, at};
  if (const auto* started = std::get_if<run::started>(&event); started && !started->steps.empty())
    return step_position{0, 1, at};
  if (const auto* restarted = std::get_if<run::restarted>(&event); restarted && !restarted->start.steps.empty())
    return step_position{0, 1, at};
  return std::nullopt;
}

}  // namespace

result<void> event_window::read_older() {
  const auto through = newest_version_ - events_.size();
  const auto count = std::min(read_count_, through);
  auto page = log_.history(saga_, through - count, count);
  if (!page && page.error().code != "offset_dropped") return failure(page.error());
  if (!page || page->size() != count) {
    read_count_ = count / 2;
    return {};
  }
  for (auto logged = page->rbegin(); logged != page->rend(); ++logged) {
    run::event event;
    BV_TRY(run::contract::decode(logged->payload, event));
    events_.push_back({std::move(event), logged->at, std::move(logged->principal)});
  }
  return {};
}

result<const event_window::stored_event*> event_window::at(std::uint64_t version) {
  if (version == 0 || version > newest_version_) return nullptr;
  const auto index = newest_version_ - version;
  while (index >= events_.size() && read_count_ > 0) BV_TRY(read_older());
  return index < events_.size() ? &events_[index] : nullptr;
}

result<std::optional<step_position>> event_window::position_before(std::uint64_t version) {
  std::optional<timestamp> redriven_at;
  for (auto earlier = version - 1; earlier > search_end(version); --earlier) {
    BV_ASSIGN(const auto* stored, at(earlier));
    if (!stored || std::holds_alternative<run::step_ended>(stored->event) ||
        std::holds_alternative<run::continued>(stored->event))
      break;
    if (!redriven_at && std::holds_alternative<run::redriven>(stored->event)) redriven_at = stored->at;
    if (const auto position = position_after(stored->event, stored->at))
      return redriven_at ? step_position{position->step, 1, *redriven_at} : position;
    if (std::holds_alternative<run::restarted>(stored->event)) break;
  }
  return std::nullopt;
}

result<const run::step_planned*> event_window::plan_before(std::uint64_t version, std::uint32_t step) {
  for (auto earlier = version - 1; earlier > search_end(version); --earlier) {
    BV_ASSIGN(const auto* stored, at(earlier));
    if (!stored) break;
    if (const auto* planned = std::get_if<run::step_planned>(&stored->event); planned && planned->step == step)
      return planned;
  }
  return nullptr;
}

result<const std::vector<run::stored_call>*> event_window::compensations_before(std::uint64_t version,
                                                                                std::uint32_t step) {
  for (auto earlier = version - 1; earlier > search_end(version); --earlier) {
    BV_ASSIGN(const auto* stored, at(earlier));
    if (!stored) break;
    if (const auto* planned = std::get_if<run::compensation_planned>(&stored->event); planned && planned->step == step)
      return &planned->compensations;
    if (const auto* planned = std::get_if<run::step_planned>(&stored->event); planned && planned->step == step)
      return &planned->plan.compensations;
  }
  return nullptr;
}

}  // namespace bv::sagas
