#include "sagas/engine/resilience/pacing_gateway.hpp"

#include <utility>

#include "base/mutation.hpp"

namespace bv::sagas {

template <class Request, class Response>
void pacing_gateway::send(void (runtime::gateway::*method)(Request, handler_of<Response>), Request request,
                          handler_of<Response> handler) {
  std::shared_ptr<Request> copy;
  if (!begin_request()) copy = std::make_shared<Request>(request);
  auto on_response = [self = shared_from_this(), method, copy, handler = std::move(handler)](result<Response> outcome) {
    if (copy && !outcome && outcome.error().kind == error_kind::overloaded) {
      // A shared_ptr in the gateway's own queue would be a cycle.
      pacing_gateway* const owner = self.get();
      owner->end_request(
          [owner, method, copy, handler] { owner->template send<Request, Response>(method, *copy, handler); });
    } else {
      self->end_request(nullptr);
      handler(std::move(outcome));
    }
    self->resend_deferred();
  };
  (next_.*method)(std::move(request), std::move(on_response));
}

void pacing_gateway::ask(runtime::command_request request, runtime::receipt_handler answer) {
  send<runtime::command_request, runtime::receipt>(&runtime::gateway::ask, std::move(request), std::move(answer));
}

void pacing_gateway::view(runtime::view_request request, runtime::view_handler answer) {
  send<runtime::view_request, runtime::entity_view>(&runtime::gateway::view, std::move(request), std::move(answer));
}

void pacing_gateway::when_current(timestamp deadline, std::function<void(result<void>)> done) {
  next_.when_current(deadline, std::move(done));
}

bool pacing_gateway::begin_request() {
  const std::scoped_lock lock(mutex_);
  return in_flight_++ == 0 || mutated("overloaded-reaction-repeats-all");
}

void pacing_gateway::end_request(std::function<void()> resend) {
  const std::scoped_lock lock(mutex_);
  --in_flight_;
  if (resend) deferred_.push_back(std::move(resend));
}

void pacing_gateway::resend_deferred() {
  std::unique_lock lock(mutex_);
  // A request can finish before `resend` returns. The running loop then continues, so the stack does not grow.
  if (std::exchange(resending_, true)) return;
  while (in_flight_ == 0 && !deferred_.empty()) {
    const auto resend = std::move(deferred_.front());
    deferred_.pop_front();
    lock.unlock();
    resend();
    lock.lock();
  }
  resending_ = false;
}

}  // namespace bv::sagas
