#include "runtime/partial/call_exchange.hpp"

#include <algorithm>
#include <utility>

namespace bv::runtime {
namespace {

error node_stopping() { return {error_kind::unavailable, "stopping", "the node is stopping", {}, 1000}; }

error call_too_large() {
  return {error_kind::too_large, "response_too_large",
          "a message between nodes would exceed " + std::to_string(shard_calls::size_bytes_max) + " bytes"};
}

}  // namespace

void call_exchange::serve(std::string name, service handler) {
  const std::lock_guard lock(mutex_);
  services_.insert_or_assign(std::move(name), std::move(handler));
}

node_id call_exchange::source_of(storage::shard_id shard) const {
  const auto& state = around_.holdings[shard];
  if (state.held) return around_.self;
  const auto replicas = around_.replicas_of(shard);
  const node_id source{state.source};
  if (std::ranges::count(replicas, source) > 0) return source;
  return replicas.empty() ? node_id{} : replicas.front();
}

node_id call_exchange::next_replica(const open_call& call) const {
  if (call.attempts == 0) return source_of(call.shard);
  auto replicas = around_.replicas_of(call.shard);
  if (around_.holdings[call.shard].held && std::ranges::count(replicas, around_.self) == 0)
    replicas.push_back(around_.self);
  if (replicas.empty()) return {};
  const auto previous = std::ranges::find(replicas, call.asked);
  return previous == replicas.end() || previous + 1 == replicas.end() ? replicas.front() : *(previous + 1);
}

void call_exchange::call(storage::shard_id shard, std::string_view name, bytes request, responder done) {
  if (request.size() > size_bytes_max) return done(failure(call_too_large()));
  const auto& state = around_.holdings[shard];
  const auto at_least = std::max(state.applied.load(), state.seen.load());
  std::unique_lock lock(mutex_);
  if (is_closed_ || calls_.size() >= calls_max) {
    const error busy{error_kind::overloaded, "overloaded", "too many requests are waiting for other nodes", {}, 100};
    const auto why = is_closed_ ? node_stopping() : busy;
    lock.unlock();
    return done(failure(why));
  }
  const auto number = next_number_++;
  calls_.emplace(number, open_call{shard, {number, std::string(name), at_least, std::move(request)}, std::move(done)});
  const bool was_ticking = std::exchange(is_ticking_, true);
  lock.unlock();
  if (!was_ticking) around_.schedule(tick_interval, [this] { tick(); });
  attempt(number);
}

void call_exchange::attempt(std::uint64_t number) {
  std::unique_lock lock(mutex_);
  const auto found = calls_.find(number);
  if (found == calls_.end()) return;
  auto& call = found->second;
  const auto shard = call.shard;
  const auto replica = call.asked = next_replica(call);
  ++call.attempts;
  // A few lost heartbeats can make all replicas seem down, so the call waits for one as it does for a busy one.
  call.is_under_way = replica.value != 0;
  call.next_attempt_tick = call.age_ticks + (call.is_under_way ? attempt_ticks_max : 1);
  if (!call.is_under_way) return;
  auto frame = call.frame;
  lock.unlock();
  if (replica == around_.self) return on_call(replica, shard, std::move(frame), {});
  around_.send(replica, shard, std::move(frame));
}

void call_exchange::finish(std::uint64_t number, result<bytes> outcome) {
  std::unique_lock lock(mutex_);
  const auto call = calls_.extract(number);
  lock.unlock();
  if (call) call.mapped().done(std::move(outcome));
}

void call_exchange::on_reply(node_id from, frames::reply reply) {
  std::unique_lock lock(mutex_);
  const auto found = calls_.find(reply.number);
  if (found == calls_.end()) return;
  auto& call = found->second;
  auto& failed = reply.failure;
  if (failed.code.empty()) {
    shard_holdings::raise(around_.holdings[call.shard].seen, reply.applied);
    lock.unlock();
    return finish(reply.number, std::move(reply.response));
  }
  error why{error_kind_from(failed.kind), std::move(failed.code), std::move(failed.message), std::move(failed.context),
            static_cast<int>(failed.retry_after_ms)};
  if (why.kind != error_kind::unavailable) {
    lock.unlock();
    return finish(reply.number, failure(std::move(why)));
  }
  if (from != call.asked) return;
  call.last_error = std::move(why);
  call.is_under_way = false;
  call.next_attempt_tick = call.age_ticks + std::min(call.attempts, pause_ticks_max);
}

void call_exchange::tick() {
  std::vector<std::uint64_t> repeated;
  std::vector<std::pair<std::uint64_t, error>> failed;
  std::unique_lock lock(mutex_);
  for (auto& [number, call] : calls_) {
    ++call.age_ticks;
    if (call.is_under_way && call.asked != around_.self)
      call.is_under_way = std::ranges::count(around_.replicas_of(call.shard), call.asked) > 0;
    const bool is_lost = !call.is_under_way && call.next_attempt_tick > call.age_ticks + pause_ticks_max;
    if (call.age_ticks >= (call.is_under_way ? call_ticks_max : retry_ticks_max))
      failed.emplace_back(number, call.last_error.value_or(shard_unavailable(call.shard)));
    else if (is_lost || call.age_ticks >= call.next_attempt_tick)
      repeated.push_back(number);
  }
  const bool continues = is_ticking_ = !calls_.empty();
  lock.unlock();
  for (auto& [number, why] : failed) finish(number, failure(std::move(why)));
  for (const auto number : repeated) attempt(number);
  if (continues) around_.schedule(tick_interval, [this] { tick(); });
}

void call_exchange::on_call(node_id from, storage::shard_id shard, frames::call request, frame_credit credit) {
  around_.schedule({}, [this, from, shard, request = std::move(request), credit = std::move(credit)] {
    service handler;
    {
      const std::lock_guard lock(mutex_);
      if (const auto found = services_.find(request.service); found != services_.end() && !is_closed_)
        handler = found->second;
    }
    const auto& state = around_.holdings[shard];
    if (!handler || !state.serves_reads || state.applied < request.at_least)
      return reply(from, shard, request.number, failure(shard_unavailable(shard)));
    handler(shard, request.request, [this, from, shard, number = request.number](result<bytes> outcome) {
      // The shard's files may have been removed while the service read them.
      if (!around_.holdings[shard].serves_reads) outcome = failure(shard_unavailable(shard));
      reply(from, shard, number, std::move(outcome));
    });
  });
}

void call_exchange::reply(node_id to, storage::shard_id shard, std::uint64_t number, result<bytes> outcome) {
  if (outcome && outcome->size() > size_bytes_max) outcome = failure(call_too_large());
  frames::reply frame{.number = number, .applied = around_.holdings[shard].applied, .response = {}, .failure = {}};
  if (outcome) {
    frame.response = *std::move(outcome);
  } else {
    auto& why = outcome.error();
    frame.failure = {std::string(to_string(why.kind)),
                     std::move(why.code),
                     std::move(why.message),
                     std::move(why.context),
                     static_cast<std::uint32_t>(std::max(why.retry_after_ms, 0)),
                     false};
  }
  if (to == around_.self) return on_reply(to, std::move(frame));
  around_.send(to, shard, std::move(frame));
}

void call_exchange::close() {
  std::unique_lock lock(mutex_);
  is_closed_ = true;
  const auto open = std::exchange(calls_, {});
  lock.unlock();
  for (const auto& [number, call] : open) call.done(failure(node_stopping()));
}

}  // namespace bv::runtime
