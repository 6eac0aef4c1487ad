#include "runtime/node/router.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/node/facts_rounds.hpp"
#include "runtime/replicas/request_forwarder.hpp"
#include "runtime/replicas/shard_actor.hpp"

namespace bv::runtime {

router::router(const clock& time, const aggregate_types& types, const limits& bounds, storage::journal& log)
    : time_(time), types_(types), bounds_(bounds), journal_(log) {}

void router::connect(std::vector<caf::actor> shards, std::vector<shard_metrics*> measured) {
  shards_ = std::move(shards);
  measured_ = std::move(measured);
}

result<void> router::check(const entity_key& who) const {
  if (integrity_ && integrity_->is_quarantined()) return integrity_->check();
  if (types_.contains(who.type())) return check_type_ ? check_type_(who.type()) : result<void>();
  return failure(error_kind::not_found, "unknown_type",
                 "there is no aggregate type '" + std::string(who.type()) + "' on this node", "type");
}

result<void> router::admit(storage::shard_id shard) const {
  if (closed_) return failure(error_kind::unavailable, "stopping", "the node has stopped");
  auto& measured = *measured_[shard.value];
  if (measured.in_flight.add(1) <= bounds_.in_flight_per_shard_max) return {};
  if (!mutated("overload-leaks-admission")) measured.in_flight.add(-1);
  measured.commands_overloaded.add();
  error busy{error_kind::overloaded, "overloaded", "too many requests are in flight; nothing was done"};
  busy.retry_after_ms = bounds_.overloaded_retry_after_ms;
  return failure(std::move(busy));
}

bool router::fence(const error& why) {
  if (fencing_.exchange(true)) return false;
  fence_error_ = why;
  fenced_ = true;
  return true;
}

void router::ask(command_request request, receipt_handler answer) {
  send(std::move(request), std::move(answer), std::nullopt);
}

void router::ask_own_shard(command_request request, receipt_handler answer, std::uint64_t tenure) {
  send(std::move(request), std::move(answer), tenure);
}

void router::send(command_request&& request, receipt_handler&& answer, std::optional<std::uint64_t> own_tenure) {
  if (fenced_) return answer(failure(fence_error_));
  if (request.from.principal.empty() && request.from.source < origin::saga)
    return answer(failure(error_kind::unauthenticated, "caller_unknown",
                          "a command must identify its sender: a principal, a saga, a timer or the node"));
  if (auto known = check(request.entity); !known) return answer(failure(known.error()));
  // The node's own commands carry what a protocol has accepted under its own limit, such as an MQTT packet.
  constexpr std::size_t own_command_size_bytes_max = std::size_t{9} << 20U;
  const bool is_own = request.from.source == origin::node && request.from.principal.empty();
  const auto size_bytes_max = std::max(bounds_.command_size_bytes_max, is_own ? own_command_size_bytes_max : 0);
  if (request.command.size() > size_bytes_max)
    return answer(failure(error_kind::too_large, "command_too_large",
                          "a command has at most " + std::to_string(size_bytes_max) + " bytes"));
  if (request.command_id.size() > bounds_.command_id_size_bytes_max)
    return answer(failure(error_kind::too_large, "command_id_too_large",
                          "a command id has at most " + std::to_string(bounds_.command_id_size_bytes_max) + " bytes"));
  const auto shard = shard_of(request.entity, shards_.size());
  if (auto admitted = admit(shard); !admitted) return answer(failure(admitted.error()));
  const auto now = time_.now();
  if (request.deadline == timestamp{}) request.deadline = now + bounds_.default_deadline;
  auto came = stood_still_ && !mutated("standstill-forgotten") ? stood_still_->came(now) : now;
  if (request.taken_in != timestamp{}) came = std::min(came, request.taken_in);
  journal_.expect(+1);  // until its shard's actor has dealt with it
  caf::anon_send(shards_[shard.value], admitted_command{.request = std::move(request),
                                                        .answer = std::move(answer),
                                                        .admitted = now,
                                                        .taken_in = came,
                                                        .own_tenure = own_tenure});
}

/// Only the primary can wait for a version.
void router::make_stale(view_request& request, view_handler& answer) const {
  request.wanted = consistency::stale;
  if (request.at_least == 0) return;
  answer = [this, at_least = request.at_least, answer = std::move(answer)](result<entity_view> seen) {
    if (seen && seen->version < at_least) return answer(failure(fence_error_));
    answer(std::move(seen));
  };
}

void router::view(view_request request, view_handler answer) {
  if (auto known = check(request.entity); !known) return answer(failure(known.error()));
  if (readable_) {
    if (auto readable = readable_(); !readable) return answer(failure(readable.error()));
    make_stale(request, answer);
  }
  const auto shard = shard_of(request.entity, shards_.size());
  if (auto admitted = admit(shard); !admitted) return answer(failure(admitted.error()));
  const auto now = time_.now();
  if (request.deadline == timestamp{}) request.deadline = now + bounds_.default_deadline;
  caf::anon_send(shards_[shard.value], admitted_view{std::move(request), std::move(answer), now});
}

void router::when_current(timestamp deadline, std::function<void(result<void>)> done) {
  when_current(nullptr, deadline, std::move(done));
}

void router::when_current(read_model_list models, timestamp deadline, std::function<void(result<void>)> done) {
  if (integrity_ && integrity_->is_quarantined()) return done(integrity_->check());
  if (leaderless_()) return done(failure(request_forwarder::no_leader()));
  const auto at_most =
      deadline == timestamp{} ? current_within_max : std::min(deadline - time_.now(), current_within_max);
  caf::anon_send(facts_, ask_current{at_most, std::move(done), std::move(models)});
}

}  // namespace bv::runtime
