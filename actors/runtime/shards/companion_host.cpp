#include "actors/runtime/shards/companion_host.hpp"

#include <utility>

namespace bv::runtime {

companion_host::companion_host(const shard::environment& around, random_source& random)
    : around_(around), random_(random), door_(around.host.door()) {}

template <class Answer>
std::function<void(result<Answer>)> companion_host::guarded(std::function<void(result<Answer>)> handler) {
  // It is called once, so it gives up the handler instead of copying it.
  return [door = door_, alive = std::weak_ptr<const bool>(alive_),
          handler = std::move(handler)](result<Answer> answer) mutable {
    door->post([alive, handler = std::move(handler), answer = std::move(answer)]() mutable {
      if (!alive.expired()) handler(std::move(answer));
    });
  };
}

/// The companion usually answers an early response with more commands. The journal expects them until it has run, so
/// that they can share the next fsync.
receipt_handler companion_host::guarded_and_expected(receipt_handler handler) {
  return [door = door_, alive = std::weak_ptr<const bool>(alive_), journal = around_.store.log.get(),
          handler = std::move(handler)](result<receipt> answer) mutable {
    journal->expect(+1);
    door->post([alive, journal, handler = std::move(handler), answer = std::move(answer)]() mutable {
      if (!alive.expired()) handler(std::move(answer));
      journal->expect(-1);
    });
  };
}

void companion_host::ask(command_request request, receipt_handler answer) {
  if (request.responds_at_append && around_.order)
    return around_.entities.ask(std::move(request), guarded_and_expected(std::move(answer)));
  around_.entities.ask(std::move(request), guarded<receipt>(std::move(answer)));
}

void companion_host::view(view_request request, view_handler answer) {
  around_.entities.view(std::move(request), guarded<entity_view>(std::move(answer)));
}

void companion_host::after(duration delay, std::function<void()> action) {
  around_.time.on_timer_set(delay);
  around_.host.post_after(delay, [alive = std::weak_ptr<const bool>(alive_), action = std::move(action)] {
    if (!alive.expired()) action();
  });
}

std::function<void(result<bytes>)> companion_host::on_shard(std::function<void(result<bytes>)> handler) {
  return guarded<bytes>([this, began = now(), handler = std::move(handler)](result<bytes> answer) {
    around_.flight.note(flight_kind::service, began, now(), [&] {
      return answer ? flight_subject{{}, "answers", answer->size()} : flight_subject{{}, answer.error().code};
    });
    handler(std::move(answer));
  });
}

bool companion_host::all_committed() const { return !around_.order || around_.order->uncommitted() == 0; }

void companion_host::when_committed(std::function<void()> action) {
  const auto resume = guarded<void>([action = std::move(action)](const result<void>& committed) {
    if (committed) action();
  });
  around_.order ? around_.order->when_committed(resume) : resume({});
}

std::unique_ptr<companion_services> shard::make_services() {
  return std::make_unique<companion_host>(around_, random_);
}

}  // namespace bv::runtime
