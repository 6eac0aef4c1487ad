#include "runtime/refusal.hpp"
#include "runtime/settings.hpp"
#include "tests/runtime/counter_type.hpp"

namespace bv::test::counter {

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  if (const auto* wish = std::get_if<add>(&asked)) {
    if (now.sum + wish->amount < 0) return failure(error_kind::conflict, "below_zero", "the sum would become negative");
    return std::vector<event>{added{wish->amount}};
  }
  if (const auto* wish = std::get_if<take>(&asked)) {
    if (now.sum < wish->amount)
      return runtime::for_now(failure(error_kind::conflict, "not_there_now", "the sum is smaller"));
    return std::vector<event>{added{-wish->amount}};
  }
  if (const auto* wish = std::get_if<add_known>(&asked)) {
    auto amount = about.known.find(runtime::settings_name, wish->name);
    if (!amount) amount = about.known.find("amounts", wish->name);
    if (!amount) return failure(error_kind::not_found, "amount_unknown", "nobody knows this amount");
    return std::vector<event>{added{std::stoll(*amount)}};
  }
  if (const auto* wish = std::get_if<remind_at>(&asked)) return std::vector<event>{reminder_set{wish->at}};
  if (std::holds_alternative<remind>(asked) && now.sum == sum_that_is_not_reminded)
    return failure(error_kind::conflict, "not_now", "it does not want to be reminded");
  if (std::holds_alternative<remind>(asked) && now.remind_at != timestamp{} && now.remind_at <= about.now)
    return std::vector<event>{reminded{}};
  return std::vector<event>{};
}

void evolve(state& now, const event& happened) {
  if (const auto* fact = std::get_if<added>(&happened)) {
    now.sum += fact->amount;
  } else if (const auto* fact = std::get_if<reminder_set>(&happened)) {
    now.remind_at = fact->at;
  } else {
    now.remind_at = {};
    ++now.reminders;
  }
}

std::optional<runtime::wake_up_at<command>> wake_up(const state& now) {
  if (now.remind_at == timestamp{}) return std::nullopt;
  return runtime::wake_up_at<command>{now.remind_at, remind{}};
}

}  // namespace bv::test::counter

std::shared_ptr<const bv::runtime::aggregate_type> bv::test::make_counter() {
  return std::make_shared<runtime::typed_aggregate<counter::contract>>();
}

std::shared_ptr<const bv::runtime::aggregate_type> bv::test::make_brief_counter() {
  return std::make_shared<runtime::typed_aggregate<counter::contract>>(runtime::brief_rules{});
}
