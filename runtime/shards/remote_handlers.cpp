#include "runtime/shards/remote_handlers.hpp"

#include <algorithm>
#include <utility>

namespace bv::runtime {

void remote_handlers::add(const std::string& name, const aggregate_type& type) {
  const auto* const remote = dynamic_cast<const remote_type*>(&type);
  if (!remote) return;
  types_.emplace(name, remote);
  handlers_.try_emplace(remote->handler());
}

const remote_type* remote_handlers::find(const entity_key& who) const {
  const auto found = types_.find(who.type());
  return found == types_.end() ? nullptr : found->second;
}

result<void> remote_handlers::take(const remote_type& type) {
  const auto share = [&](std::size_t one_in) {
    return std::max<std::size_t>(1, bounds_.in_flight_per_shard_max / one_in);
  };
  auto& its = handlers_.at(type.handler());
  if (its.taken >= share(one_gets_one_in) || taken_ >= share(all_get_one_in))
    return failure({error_kind::overloaded,
                    "handler_busy",
                    "too many requests are waiting for this type's handler; nothing was done",
                    {},
                    bounds_.overloaded_retry_after_ms});
  ++its.taken;
  ++taken_;
  return {};
}

void remote_handlers::give_back(const remote_type& type) {
  --handlers_.at(type.handler()).taken;
  --taken_;
}

void remote_handlers::heard(const entity_key& about, result<remote_outcome>& said, timestamp now) {
  const auto& name = find(about)->handler();
  auto& its = handlers_.at(name);
  if (said || !is_of_handler(said.error())) {
    if (std::exchange(its.away, false)) notes_({note_level::info, "the handler " + name + " is responding again"});
    return;
  }
  auto& why = said.error();
  const auto cause = why.code + ": " + (why.context.empty() ? why.message : why.context);
  if (is_call_backoff(why)) {
    if (!why.context.empty())
      faults_.write({note_level::error, "the handler " + name + " hangs: " + why.context, about.text()}, now);
  } else if (why.kind != error_kind::internal) {
    its.away_at = now;
    if (!std::exchange(its.away, true))
      notes_({note_level::warning, "the handler " + name + " is unavailable: " + cause});
  } else {
    faults_.write({note_level::error, "the handler " + name + " failed: " + cause, about.text()}, now);
  }
  why.context.clear();
}

bool remote_handlers::pauses(const remote_type& type, timestamp now) const {
  const auto& its = handlers_.at(type.handler());
  return its.away && now < its.away_at + pause;
}

}  // namespace bv::runtime
