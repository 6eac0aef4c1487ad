#include "actors/runtime/shards/companion_host.hpp"

#include <utility>

#include "actors/runtime/shards/shard.hpp"

namespace bv::runtime {

companion_host::companion_host(const clock& time, random_source& random, gateway& entities, shard_host& host,
                               flight_recorder& flight, tracer* tracing)
    : time_(time),
      random_(random),
      entities_(entities),
      host_(host),
      flight_(flight),
      tracing_(tracing),
      door_(host.door()) {}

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

void companion_host::ask(command_request request, receipt_handler answer) {
  entities_.ask(std::move(request), guarded<receipt>(std::move(answer)));
}

void companion_host::view(view_request request, view_handler answer) {
  entities_.view(std::move(request), guarded<entity_view>(std::move(answer)));
}

void companion_host::after(duration delay, std::function<void()> action) {
  time_.on_timer_set(delay);
  host_.post_after(delay, [alive = std::weak_ptr<const bool>(alive_), action = std::move(action)] {
    if (!alive.expired()) action();
  });
}

std::function<void(result<bytes>)> companion_host::on_shard(std::function<void(result<bytes>)> handler) {
  return guarded<bytes>([this, began = now(), handler = std::move(handler)](result<bytes> answer) {
    flight_.note(flight_kind::service, began, now(), [&] {
      return answer ? flight_subject{{}, "answers", answer->size()} : flight_subject{{}, answer.error().code};
    });
    handler(std::move(answer));
  });
}

std::unique_ptr<companion_services> shard::make_services() {
  return std::make_unique<companion_host>(around_.time, random_, around_.entities, around_.host, around_.flight,
                                          around_.tracing);
}

}  // namespace bv::runtime
