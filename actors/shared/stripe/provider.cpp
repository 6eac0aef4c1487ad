#include "actors/shared/stripe/provider.hpp"

#include <atomic>
#include <bitvelocity/adapter/protocol.hpp>
#include <optional>

#include "actors/shared/card_provider/key_probe.hpp"
#include "actors/shared/processor/calls.hpp"
#include "actors/shared/stripe/hosted_page.hpp"
#include "actors/shared/stripe/operations.hpp"

namespace bv::stripe {
namespace {

/// Each waits for one answer. Stripe lets an account make about a hundred requests a second: more would wait there.
constexpr unsigned threads = 32;
constexpr std::size_t waiting_max = 4096;
/// An operation begins no request after this long.
constexpr std::chrono::seconds operation_time_max{60};

result<bytes> carry_out(const errand& to) {
  const auto done = [] { return encode(processor::acknowledgement{}); };
  const auto encoded_response = [](const processor::acknowledgement& response) { return encode(response); };
  switch (to.asked.operation) {
    case processor::operation::authorize:
      return authorize(to).map([](const std::string& id) { return encode(processor::acknowledgement{id}); });
    case processor::operation::capture: return capture(to).map(done);
    case processor::operation::reverse: return reverse(to).map(encoded_response);
    case processor::operation::refund: return refund(to).map(encoded_response);
    case processor::operation::open_page: return open_page(to).map(encoded_response);
    case processor::operation::check_page: return check_page(to).map(encoded_response);
    case processor::operation::statement:
      return read_statement(to).map([](const processor::statement& page) { return encode(page); });
  }
  return failure(error_kind::invalid, "operation_unknown", "the Stripe provider does not support this operation");
}

}  // namespace

struct provider::parts {
  parts(const config::values& chosen, const runtime::clock& clock, sagas::timer& timer,
        key_status::listener on_key_problem)
      : configured(chosen), time(clock), later(timer), stripe(chosen, std::move(on_key_problem)), intents(clock) {}

  result<bytes> answer(const sagas::service_request& request) {
    processor::instruction asked;
    BV_TRY(decode(request.body, asked));
    BV_TRY(validate(asked));
    // The last request must end before the call times out.
    auto last_start = request.deadline - stripe.chosen().answer_within;
    if (asked.authorize_by != timestamp{}) last_start = std::min(last_start, asked.authorize_by);
    session talk(stripe, [&] { return stopping || time.now() >= last_start; },
                 {request.trace, request.tracing, request.tenant});
    const payment_name name{stripe.chosen().shop, request.tenant, std::string(to_string(asked.purpose)),
                            asked.payment_id};
    return carry_out({talk, intents, name, asked, return_origin(configured, request.tenant)});
  }

  const config::values configured;
  const runtime::clock& time;
  sagas::timer& later;
  api stripe;
  intent_finder intents;
  std::atomic<bool> stopping{false};
  std::optional<card_provider::key_probe> probe;
  edge::worker_pool workers{threads, waiting_max};  ///< last: they use all of it
};

/// Owns nothing: a worker may be the last who holds the downstream, and could not wait for its own end.
class provider::entrance final : public sagas::external_service {
 public:
  explicit entrance(parts& of) : of_(of) {}

  void call(const sagas::service_request& request, sagas::service_handler answer) override {
    if (of_.workers.run([&of = of_, request, answer] { answer(of.answer(request)); })) return;
    answer(failure(error_kind::overloaded, "service_busy", "too many calls to Stripe are queued"));
  }

 private:
  parts& of_;
};

provider::provider(const config::values& chosen, const runtime::clock& time, sagas::timer& later,
                   key_status::listener on_key_problem)
    : parts_(std::make_unique<parts>(chosen, time, later, std::move(on_key_problem))) {}

provider::~provider() {
  parts_->stopping = true;
  parts_->workers.stop();
}

std::shared_ptr<sagas::downstream> provider::service() {
  sagas::downstream_policy policy;
  policy.bulkhead = {.at_once_max = threads, .waiting_max = waiting_max};
  policy.backpressure =
      sagas::backpressure_policy{.call_timeout = operation_time_max + parts_->stripe.chosen().answer_within};
  return std::make_shared<sagas::downstream>(std::string(processor::service_name), std::make_unique<entrance>(*parts_),
                                             policy, parts_->time, parts_->later);
}

void provider::start_key_checks() {
  parts_->probe.emplace([&stripe = parts_->stripe] {
    const bool has_secret = stripe.webhook_secret().has_value();
    return stripe.get("/v1/payment_intents", {{"limit", "1"}}).has_value() && has_secret;
  });
}

std::vector<std::string> provider::key_problems() const { return parts_->stripe.keys().codes(); }

std::unique_ptr<provider> make_provider(const config::values& chosen, const runtime::clock& time, sagas::timer& later,
                                        key_status::listener on_key_problem) {
  if (!chosen.of<settings>().enabled) return nullptr;
  return std::make_unique<provider>(chosen, time, later, std::move(on_key_problem));
}

}  // namespace bv::stripe
