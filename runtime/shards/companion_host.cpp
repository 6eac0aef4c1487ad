#include "runtime/shards/companion_host.hpp"

#include <utility>

namespace bv::runtime {

companion_host::companion_host(const shard::environment& around, random_source& random)
    : around_(around), random_(random), door_(around.host.door()) {}

void companion_response::deliver() {
  if (!alive.expired()) handler(std::move(outcome));
  if (expecting) expecting->expect(-1);
}

// Each of the following handlers is called once, so it gives up what it holds instead of copying it.

/// The companion usually answers an early response with more commands. The journal expects them until it has run, so
/// that they can share the next fsync.
void companion_host::ask(command_request request, receipt_handler answer) {
  auto* const journal = request.responds_at_append && around_.order ? around_.store.log.get() : nullptr;
  around_.entities.ask(std::move(request), [door = door_, alive = std::weak_ptr(alive_), journal,
                                            answer = std::move(answer)](result<receipt>&& outcome) mutable {
    if (journal) journal->expect(+1);
    door->post_response({std::move(alive), std::move(answer), std::move(outcome), journal});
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
  around_.host.post_after(delay, [alive = std::weak_ptr<const bool>(alive_), action = std::move(action)] {
    if (!alive.expired()) action();
  });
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

bool companion_host::all_committed() const { return !around_.order || around_.order->uncommitted() == 0; }

void companion_host::when_committed(std::function<void()> action) {
  auto resume = [door = door_, alive = std::weak_ptr(alive_),
                 action = std::move(action)](const result<void>& committed) mutable {
    if (!committed) return;
    door->post([alive, action = std::move(action)] {
      if (!alive.expired()) action();
    });
  };
  if (around_.order) return around_.order->when_committed(std::move(resume));
  resume({});
}

std::unique_ptr<companion_services> shard::make_services() {
  return std::make_unique<companion_host>(around_, random_);
}

}  // namespace bv::runtime
