#include "actors/shared/processor/authorization.hpp"

#include <bitvelocity/toolkit/encoding.hpp>

namespace bv::processor {
namespace {

struct temper {
  response behaviour = response::approve;
  bool slow = false;
};

/// An independent throw of a hundred-sided die for each question.
bool falls_under(std::uint32_t percent, std::string_view question, std::string_view order_id,
                 const mock_options& options) {
  if (percent == 0 || percent >= 100) return percent != 0;
  std::string seeded = std::to_string(options.seed);
  seeded.append("/").append(question).append("/").append(order_id);
  return hash64(seeded) % 100 < percent;
}

temper by_chance(std::string_view order_id, const mock_options& options) {
  temper made;
  if (falls_under(options.hang_percent, "hang", order_id, options))
    made.behaviour = response::hang;
  else if (falls_under(options.fail_percent, "fail", order_id, options))
    made.behaviour = response::fail;
  else if (!falls_under(options.approve_percent, "approve", order_id, options))
    made.behaviour = response::decline;
  made.slow = falls_under(options.slow_percent, "slow", order_id, options);
  return made;
}

void let_cents_decide(temper& made, const money& amount) {
  switch (amount.minor % 100) {
    case 91: made.behaviour = response::decline; break;
    case 92: made = {response::approve, true}; break;
    case 93: made.behaviour = response::fail; break;
    case 94: made.behaviour = response::hang; break;
    case 95: made = {response::approve, false}; break;
    default: break;
  }
}

void let_id_decide(temper& made, std::string_view order_id) {
  const auto marked = [&](std::string_view marker) { return order_id.find(marker) != std::string_view::npos; };
  if (marked("~approve")) made.behaviour = response::approve;
  if (marked("~decline")) made.behaviour = response::decline;
  if (marked("~fail")) made.behaviour = response::fail;
  if (marked("~hang")) made.behaviour = response::hang;
  if (marked("~slow")) made.slow = true;
}

}  // namespace

decision decide_authorization(std::string_view order_id, const money& amount, std::uint32_t attempt,
                              const mock_options& options) {
  auto chosen = by_chance(order_id, options);
  if (options.cents_decide) let_cents_decide(chosen, amount);
  let_id_decide(chosen, order_id);

  // What fails does so for a while, and is then approved: a transient fault is no refusal.
  if (chosen.behaviour == response::fail && attempt > options.failures_before_answer)
    chosen.behaviour = response::approve;

  decision answer{chosen.behaviour, {}, {}, chosen.slow ? options.slow_answer_after : options.answer_after};
  switch (chosen.behaviour) {
    case response::approve: {
      std::string seeded = std::to_string(options.seed);
      seeded.append("/code/").append(order_id);
      answer.authorization_code = "A-" + to_hex(hash128(seeded)).substr(0, 12);
      break;
    }
    case response::decline: answer.reason = "payment_declined"; break;
    case response::fail: answer.reason = "processor_unreachable"; break;
    case response::hang: break;
  }
  return answer;
}

}  // namespace bv::processor
