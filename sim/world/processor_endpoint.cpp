#include "sim/world/processor_endpoint.hpp"

namespace bv::sim {

processor_endpoint::processor_endpoint(event_heap& time, trace& log, network& net, const plan& what)
    : service_endpoint("processor", time, log, net, what.seed), clock_(time) {
  if (const auto* service = primary_service_of(what.hosted))
    inside_ = service->make_double(what.processor, later_, clock_);
}

void processor_endpoint::serve(const std::string&, const sagas::service_request& request,
                               sagas::service_handler reply) {
  deduplicate(request.idempotency_key, std::move(reply),
              [&](const sagas::service_handler& answer) { decide(request, answer); });
}

void processor_endpoint::decide(const sagas::service_request& request, const sagas::service_handler& answer) {
  if (!fault_) return inside_->call(request, answer);
  const auto after = draw(fault_->answer_after, lots_);
  switch (fault_->behaviour) {
    case sagas::mock_response::approve:
      return later_.after(after, [this, request, answer] { inside_->call(request, answer); });
    case sagas::mock_response::hang: return ignore(request.idempotency_key);
    case sagas::mock_response::fail:
      return later_.after(after, [answer] {
        answer(failure(error_kind::unavailable, "processor_unreachable", "the processor can't be reached now"));
      });
    case sagas::mock_response::decline: break;
  }
  const auto rejection = inside_->rejection_of(request);
  if (!rejection) return inside_->call(request, answer);
  later_.after(after, [answer, rejection] { answer(failure(*rejection)); });
}

processor_books processor_endpoint::books() const { return inside_ ? inside_->books() : processor_books{}; }

}  // namespace bv::sim
