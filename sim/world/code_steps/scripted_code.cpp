#include "sim/world/code_steps/scripted_code.hpp"

#include <chrono>
#include <map>
#include <optional>
#include <utility>

#include "base/schema/json/json.hpp"

namespace bv::sim {
namespace {

/// As with a real handler, the engine checks an attempt's timeouts after each poll.
constexpr duration code_poll_time = std::chrono::seconds{1};

/// Without a scripted body, the result is an object, so that a function can read a field of it without an exception.
result<sagas::code_progress> end_of_code(result<bytes> response) {
  if (response) return sagas::code_progress{.has_ended = true, .result = response->empty() ? "{}" : *response};
  if (response.error().kind != error_kind::conflict) response.error().code = "code_failed";
  return failure(response.error());
}

/// One attempt, and the engine's poll that waits for it.
struct code_attempt {
  std::optional<result<sagas::code_progress>> end;
  sagas::code_handler poll;

  void respond() {
    if (poll) std::exchange(poll, {})(end.value_or(sagas::code_progress{}));
  }
};

class scripted_code final : public sagas::workflow {
 public:
  scripted_code(std::shared_ptr<const sagas::workflow> function, code_service_finder find_service, sagas::timer& later)
      : function_(std::move(function)), find_service_(std::move(find_service)), later_(later) {}

  std::unique_ptr<sagas::workflow_session> open(const entity_key& run, sagas::saga_input input) const override {
    return function_->open(run, std::move(input));
  }
  [[nodiscard]] bool is_remote() const override { return true; }

  void execute(const entity_key& run, const sagas::saga_input&, const sagas::run::state&,
               const std::vector<sagas::run::outcome>&, const sagas::code_request& request,
               const sagas::code_handler& done) const override {
    auto& attempt = attempts_[request.key];
    if (!request.is_poll) attempt = start(run, request);
    attempt->poll = done;
    if (attempt->end) return attempt->respond();
    later_.after(code_poll_time, [weak = std::weak_ptr(attempt)] {
      if (const auto polled = weak.lock()) polled->respond();
    });
  }

 private:
  std::shared_ptr<code_attempt> start(const entity_key& run, const sagas::code_request& request) const {
    sagas::service_request call{.idempotency_key = request.name + " " + request.key};
    schema::append_json_string(call.body += R"({"step":)", request.name);
    schema::append_json_string(call.body += R"(,"run":)", run.id());
    call.body += '}';
    auto attempt = std::make_shared<code_attempt>();
    find_service_(request.name)->call(call, [weak = std::weak_ptr(attempt)](result<bytes> response) {
      const auto ended = weak.lock();
      if (!ended) return;
      ended->end = end_of_code(std::move(response));
      ended->respond();
    });
    return attempt;
  }

  const std::shared_ptr<const sagas::workflow> function_;
  const code_service_finder find_service_;
  sagas::timer& later_;
  /// The latest of each call, by its idempotency key. A simulation has one thread.
  mutable std::map<std::string, std::shared_ptr<code_attempt>> attempts_;
};

}  // namespace

std::shared_ptr<const sagas::workflow> with_scripted_code(std::shared_ptr<const sagas::workflow> function,
                                                          code_service_finder find_service, sagas::timer& later) {
  return std::make_shared<scripted_code>(std::move(function), std::move(find_service), later);
}

}  // namespace bv::sim
