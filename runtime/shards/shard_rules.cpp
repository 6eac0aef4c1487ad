// Runs an aggregate's rules so that a fault in them stays within the entity.
//
// States are evolved in place, because a copy for each command would be slow. If the rules throw after the state has
// changed, the entity is discarded and loaded again once its earlier records are committed. Requests wait meanwhile.
#include <algorithm>
#include <utility>

#include "base/signature.hpp"
#include "runtime/entities/decided_events.hpp"
#include "runtime/entities/deletion.hpp"
#include "runtime/handler_fault.hpp"
#include "runtime/shards/shard.hpp"
#include "runtime/user_code.hpp"

namespace bv::runtime {

result<std::vector<encoded_event>> shard::run_rules(entity& who, admitted_command& command, const facts& known,
                                                    timestamp now) {
  const auto& request = command.request;
  const context ctx{.now = now,
                    .self = who.key,
                    .version = who.version,
                    .principal = signature::of(request.from.principal).principal,
                    .command_id = request.command_id,
                    .random = random_.next(),
                    .known = known,
                    .by_operator = request.from.is_operator,
                    .trace = request.from.effective_trace(),
                    .correlation = request.from.effective_correlation(),
                    .roles = request.from.roles};
  const remote_row_scope reads(command.fetched, command.facts_current);
  const auto name = [&] { return describe_command(who.type->contract(), who.key, request.command); };
  auto events = run_user_code(name, [&]() -> result<std::vector<encoded_event>> {
    auto decided = is_decided(request.command) ? apply_decided(*who.type, *who.state, request.command, ctx)
                                               : who.type->handle_value(*who.state, request.command, request.value, ctx,
                                                                        std::exchange(spare_events_, {}));
    if (reads.failed) {  // the rules have caught the exception
      who.state->half_evolved = who.state->half_evolved || (decided && !decided->empty());
      return failure(*reads.failed);
    }
    if (decided && !decided->empty()) {
      who.state->half_evolved = true;  // a state whose timer cannot be computed is not stored
      BV_TRY(check_deletion(*who.type, *decided, around_.known));
      who.wake_wanted = who.type->wake_at(*who.state);
      who.state->half_evolved = false;
    }
    return decided;
  });
  if (events || needs_worker(who, events.error())) return events;
  if (events.error().kind == error_kind::internal) note_failure(who.key, name(), events.error(), request.from);
  hide_exception_text(events.error());
  if (who.state->half_evolved) discard(who);
  return events;
}

result<timestamp> shard::wanted_wake(entity& who) {
  if (who.deleted) return timestamp{};
  if (who.wake_wanted) return *who.wake_wanted;
  return run_user_code([&] { return "wake_up of " + who.key.text(); },
                       [&]() -> result<timestamp> { return who.wake_wanted.emplace(who.type->wake_at(*who.state)); });
}

void shard::note_failure(const entity_key& who, const std::string& what, const error& why, const caller& from) {
  limited_notes_.write({.level = note_level::error,
                        .message = what + " failed: " + describe(why),
                        .entity = who.text(),
                        .trace = from.effective_trace(),
                        .correlation = from.effective_correlation(),
                        .user_fault = is_handler_fault(why)},
                       around_.time.now());
}

/// The object stays valid for the rest of this turn, and for the batches that refer to it.
void shard::discard(entity& who) {
  forgotten_told_ = std::max(forgotten_told_, who.remembered.last_told());
  recovering_.try_emplace(who.key);
  discarded_.push_back(live_.extract(who));
  around_.host.post([this] { reload_discarded(); });
}

void shard::reload_discarded() {
  std::erase_if(discarded_, [this](const auto& who) {
    if (not_serving_) return true;
    if (who->uncommitted > 0 && !failed_) return false;
    start_load(who->key);
    return true;
  });
}

}  // namespace bv::runtime
