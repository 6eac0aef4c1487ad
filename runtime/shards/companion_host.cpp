// A saga learns its own state and the responses of its own shard at the decision. Its consecutive calls to that shard
// then share a batch. That is safe, because a shard's log keeps a prefix of the records of one tenure (ADR 0070):
//
// 1. Whatever such a saga sends elsewhere waits until those records are released. A single node releases a batch at
//    its append (order/commit_order.hpp), and a cluster member at its commit.
// 2. Its commands to the own shard are executed in the same tenure or not at all, and never by another node.
#include "runtime/shards/companion_host.hpp"

#include <utility>

#include "base/mutation.hpp"
#include "runtime/shard_of.hpp"

namespace bv::runtime {

void companion_response::deliver() {
  if (!alive.expired()) {
    if (early_for != nullptr) early_for->depend_on_decisions();
    handler(std::move(outcome));
  }
  if (expecting) expecting->expect(-1);
}

// Each of the following handlers is called once, so it gives up what it holds instead of copying it.

/// The companion usually answers an early response with more commands. The journal expects them until it has run, so
/// that they can share the next fsync.
void companion_host::ask(command_request request, receipt_handler answer) {
  auto* const journal = request.responds_at_append && around_.order ? around_.store.log.get() : nullptr;
  const bool is_own =
      request.responds_at_append && around_.own != nullptr && shard_of(request.entity, around_.shards) == shard_.id_;
  receipt_handler respond = [door = door_, alive = std::weak_ptr(alive_), journal, early_for = is_own ? this : nullptr,
                             answer = std::move(answer)](result<receipt>&& outcome) mutable {
    if (journal) journal->expect(+1);
    door->post_response({std::move(alive), std::move(answer), std::move(outcome), journal, early_for});
  };
  if (is_own) return around_.own->ask_own_shard(std::move(request), std::move(respond), shard_.tenure_);
  if (!awaits_release() || mutated("call-precedes-own-batch"))
    return around_.entities.ask(std::move(request), std::move(respond));
  shard_.after_release(depends_on_, [this, alive = std::weak_ptr(alive_), request = std::move(request),
                                     respond = std::move(respond)](const result<void>& released) mutable {
    if (released && !alive.expired()) around_.entities.ask(std::move(request), std::move(respond));
  });
}

void companion_host::view(view_request request, view_handler answer) {
  around_.entities.view(std::move(request), [door = door_, alive = std::weak_ptr(alive_),
                                             answer = std::move(answer)](result<entity_view> seen) mutable {
    door->post([alive, answer = std::move(answer), seen = std::move(seen)]() mutable {
      if (!alive.expired()) answer(std::move(seen));
    });
  });
}

void companion_host::after(duration delay, std::function<void()> action) {
  around_.time.on_timer_set(delay);
  around_.host.post_alarm(delay, std::move(action), alive_);
}

void companion_host::set_alarm(duration delay, std::function<void()> action) {
  around_.time.on_timer_set(delay);
  alarm_ = std::make_shared<const bool>(true);
  around_.host.post_alarm(delay, std::move(action), alarm_);
}

std::function<void(result<bytes>)> companion_host::on_shard(std::function<void(result<bytes>)> handler) {
  return [this, door = door_, alive = std::weak_ptr(alive_), began = now(),
          handler = std::move(handler)](result<bytes> answer) mutable {
    door->post([this, alive, began, handler = std::move(handler), answer = std::move(answer)]() mutable {
      if (alive.expired()) return;
      around_.flight.note(flight_kind::service, began, now(), [&] {
        return answer ? flight_subject{{}, "answers", answer->size()} : flight_subject{{}, answer.error().code};
      });
      handler(std::move(answer));
    });
  };
}

void companion_host::run_in_slice(std::function<void(bool was_postponed)> work) {
  around_.host.run_in_slice([alive = std::weak_ptr(alive_), work = std::move(work)](bool was_postponed) {
    if (!alive.expired()) work(was_postponed);
  });
}

/// A single node has no other leader that could repeat the work.
void companion_host::count_at_commit(counter& total) {
  if (around_.order != nullptr || !awaits_release()) return total.add();
  shard_.pipeline_.withhold(depends_on_, total);
}

bool companion_host::all_committed() const {
  if (awaits_release() && !mutated("barrier-omits-own-batch")) return false;
  return !around_.order || around_.order->uncommitted() == 0;
}

void companion_host::when_committed(std::function<void()> action) {
  auto resume = [door = door_, alive = std::weak_ptr(alive_),
                 action = std::move(action)](const result<void>& committed) mutable {
    if (!committed) return;
    door->post([alive, action = std::move(action)] {
      if (!alive.expired()) action();
    });
  };
  if (awaits_release()) return shard_.when_all_committed(std::move(resume));
  if (around_.order) return around_.order->when_committed(std::move(resume));
  resume({});
}

/// Only between two commands, when the states in memory are those of the batch.
void shard::tell_sagas(pipelined_batch& batch) {
  // A workflow that loops within its shard must wait for the disk, or the open batch would grow without bound.
  constexpr std::uint32_t early_records_max = 8;
  const bool is_open = &batch == pipeline_.open();
  for (auto& touched : batch.touched) {
    auto& who = *touched.who;
    if (touched.companion_told || who.type == nullptr || !who.type->continues_at_append()) continue;
    if (is_open && touched.records >= early_records_max) continue;
    touched.companion_told = true;
    tell_companion(who);
  }
}

/// After the mail that has arrived, so that a saga with many signals is told once.
void shard::tell_sagas_soon() {
  if (std::exchange(sagas_untold_, true)) return;
  around_.store.log->expect(+1);
  around_.host.post([this] {
    sagas_untold_ = false;
    if (auto* const batch = pipeline_.open()) tell_sagas(*batch);
    around_.store.log->expect(-1);
  });
}

bool shard::is_released(storage::log_index index) const {
  return around_.order != nullptr ? pipeline_.appended(index) : pipeline_.committed(index);
}

/// `index` is not released. `action` must not change the shard.
void shard::after_release(storage::log_index index, release_handler action) {
  pipeline_.withhold(index, std::move(action));
  if (!pipeline_.appended(index)) post_seal(true);
}

/// Calls `done`, on any thread, when all that the shard has decided is committed, and on a single node all its causes.
void shard::when_all_committed(release_handler done) {
  release_handler pass_barrier = [order = around_.order, done = std::move(done)](const result<void>& released) mutable {
    if (!released || order == nullptr) return done(released);
    order->when_committed(std::move(done));
  };
  const auto last = pipeline_.last_index();
  if (is_released(last)) return pass_barrier({});
  after_release(last, std::move(pass_barrier));
}

std::unique_ptr<companion_services> shard::make_services() { return std::make_unique<companion_host>(*this); }

}  // namespace bv::runtime
