#include "actors/shop/closing/rules/days.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <chrono>

#include "runtime/common/calendar.hpp"

namespace bv::closing::bv_day_end {
namespace {

state enabled_at(std::string_view time, std::uint32_t past_days = 0) {
  state job;
  evolve(job, event(enabled{"", past_days, *parse_rfc3339(time)}));
  return job;
}

period close_next(state& job, const std::string& zone) {
  auto day = next_period(job, zone);
  evolve(job, event(day_closed{{day, {}, true, day.ends}, ""}));
  return day;
}

std::int64_t hours_of(const period& day) { return (day.ends - day.begins) / std::chrono::hours{1}; }

TEST_CASE("days: the first is the local day of enabling, and a clock change makes one of 23 or 25 hours") {
  auto spring = enabled_at("2030-03-31T22:30:00Z", 1);
  const auto short_day = close_next(spring, "Europe/Berlin");
  CHECK(short_day.day == "2030-03-31");
  CHECK(hours_of(short_day) == 23);
  auto autumn = enabled_at("2030-10-27T12:00:00Z");
  CHECK(hours_of(close_next(autumn, "Europe/Berlin")) == 25);
  CHECK(hours_of(close_next(autumn, "Europe/Berlin")) == 24);
}

TEST_CASE("days: a new time zone stretches or shortens one day, or skips a date") {
  auto job = enabled_at("2030-06-01T12:00:00Z");
  close_next(job, "Europe/Berlin");
  CHECK(hours_of(close_next(job, "America/New_York")) == 30);
  CHECK(hours_of(close_next(job, "Asia/Tokyo")) == 11);
  CHECK(close_next(job, "Pacific/Pago_Pago").day == "2030-06-04");
  CHECK(close_next(job, "Pacific/Kiritimati").day == "2030-06-06");
}

TEST_CASE("days: enabling the job again leaves out the days in between, and repeats none") {
  auto job = enabled_at("2030-06-01T12:00:00Z");
  close_next(job, "UTC");
  const auto first_day_with = [&](std::uint32_t past_days) {
    evolve(job, event(disabled{timestamp{}}));
    evolve(job, event(enabled{"", past_days, *parse_rfc3339("2030-06-10T12:00:00Z")}));
    return next_period(job, "UTC");
  };
  CHECK(first_day_with(1).day == "2030-06-09");
  CHECK(hours_of(first_day_with(1)) == 24);
  CHECK(first_day_with(31).day == "2030-06-02");
}

TEST_CASE("days: in any sequence of zones, each day begins where the last one ended and ends at midnight") {
  const std::vector<std::string> zones{"UTC",
                                       "Europe/Berlin",
                                       "America/Havana",
                                       "America/Santiago",
                                       "Asia/Kathmandu",
                                       "Australia/Lord_Howe",
                                       "Pacific/Kiritimati",
                                       "Pacific/Pago_Pago"};
  CHECK(rc::check([&] {
    auto job = enabled_at("2030-01-01T00:00:00Z");
    job.enabled_at = job.enabled_at + std::chrono::hours{*rc::gen::inRange(0, 366 * 24)};
    auto last = close_next(job, *rc::gen::elementOf(zones));
    const auto moves = *rc::gen::container<std::vector<std::string>>(rc::gen::elementOf(zones));
    for (const auto& zone : moves) {
      const auto next = close_next(job, zone);
      RC_ASSERT(next.day > last.day);
      RC_ASSERT(next.begins.ns == last.ends.ns);
      RC_ASSERT(next.ends.ns > next.begins.ns);
      RC_ASSERT(common::day_text(common::day_of(next.ends - duration{1}, zone)) == next.day);
      RC_ASSERT(common::day_text(common::day_of(next.ends, zone)) > next.day);
      last = next;
    }
  }));
}

TEST_CASE("summary: pages add up by currency, book and flow, and unmatched orders are bounded") {
  summary total;
  add_comparison(total, {book::ledger, flow::sales, "USD", 5, 0});
  add_comparison(total, {book::invoices, flow::sales, "USD", 7, 0});
  add_comparison(total, {book::ledger, flow::sales, "EUR", 3, 3});
  CHECK_FALSE(books_agree(total));

  summary page;
  add_comparison(page, {book::ledger, flow::sales, "USD", 0, 5});
  add_comparison(page, {book::invoices, flow::sales, "USD", -7, 0});
  add_page(total, page);
  const std::vector<comparison> equal{{book::ledger, flow::sales, "EUR", 3, 3},
                                      {book::ledger, flow::sales, "USD", 5, 5}};
  CHECK((total.comparisons == equal));
  CHECK(books_agree(total));

  for (int number = 0; number < 100; ++number) add_unmatched_order(total, std::to_string(number / 2));
  CHECK(total.unmatched_orders.size() == 20);
  CHECK(total.unmatched_orders.back() == "19");
  CHECK_FALSE(books_agree(total));
}

}  // namespace
}  // namespace bv::closing::bv_day_end
