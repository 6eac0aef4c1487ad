// A run closes every day that has ended, oldest first, one in each iteration. The schedule only wakes it, so it does
// not matter how many of the schedule's times were missed.
//
// A day is checked only after a step of the run was committed past its end. The check is a query, and a query waits
// until the causal read model of orders has reached that step. It gets there only once no shard can commit anything
// earlier (docs/adr/0028-causal-order.md), so a shard that is slow or has no leader holds the day open.

#include <array>
#include <bitvelocity/schedule.hpp>
#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/workflow.hpp>
#include <chrono>

#include "actors/shared/processor/calls.hpp"
#include "actors/shop/closing/closing.hpp"
#include "actors/shop/closing/contracts/bv_closing.hpp"
#include "actors/shop/closing/rules/days.hpp"

namespace bv::closing {
namespace {

/// Of the saga and of its schedule.
constexpr const char* job_name = "bv-day-end";

/// As long as the sales report calls the day provisional. It covers the differences between the nodes' clocks.
constexpr duration closing_delay = std::chrono::minutes{5};
/// A run leaves a day that closes later than this to the schedule.
constexpr duration closing_wait_max = std::chrono::minutes{15};
/// A difference may be work in progress, above all after a restart.
constexpr std::array<duration, 3> recheck_pauses{std::chrono::seconds{10}, std::chrono::minutes{1},
                                                 std::chrono::minutes{5}};

step_options lasting_step(std::string name) {
  return {.retry = processor::until_answered, .attempt_timeout = std::chrono::minutes{1}, .name = std::move(name)};
}

bv_day_end::summary check_day(workflow_run& run, const bv_day_end::period& day) {
  bv_day_end::summary total;
  bv_closing::check_bv_books query{.begins = day.begins, .ends = day.ends};
  do {
    const auto page = run.call(bv::to_query(query), lasting_step("check the books"));
    add_page(total, page.summary);
    query.cursor = page.next_cursor;
  } while (query.cursor);
  return total;
}

void close_open_day(workflow_run& run, const bv_closing::day_end_run& input) {
  const auto next = run.call(bv::to_query(bv_closing::get_bv_open_day{}), lasting_step("find the open day"));
  if (!next.period) return;
  const auto& day = *next.period;
  if (!next.scheduled)
    run.call(to<bv_day_end::contract>("main", bv_day_end::follow_zone{day.time_zone}),
             lasting_step("set the schedule"));

  const auto closes_at = day.ends + closing_delay;
  if (closes_at - run.now() > closing_wait_max) return;
  if (run.now() < closes_at) run.sleep_until(closes_at);

  const auto total = check_day(run, day);
  if (!books_agree(total) && input.rechecks < recheck_pauses.size()) {
    run.sleep(recheck_pauses[input.rechecks]);
    run.continue_with(bv_closing::day_end_run{input.rechecks + 1});
  }
  run.call(to<bv_day_end::contract>("main", bv_day_end::close_day{next.previous_day, day, total, next.shop_name}),
           lasting_step("close the day"));
  run.continue_with(bv_closing::day_end_run{});
}

call start_first_run(const happened<bv_day_end::enabled>& fact) {
  return bv::to_saga(job_name, "enabled-" + std::to_string(fact.version), bv_closing::day_end_run{});
}

/// A shop's zone can be an abbreviation that schedules reject. Its days are then closed at midnight in UTC.
call schedule_at_midnight(const bv_day_end::zone_followed& evt) {
  return set_schedule({.name = job_name,
                       .rule = "every day at 00:00",
                       .zone = common::time_zone::find(evt.time_zone) ? evt.time_zone : "",
                       .saga = job_name,
                       .overlap = overlap_policy::queue});
}

call end_schedule(const bv_day_end::disabled&) { return remove_schedule(job_name); }

}  // namespace

saga_definition close_days() { return bv::workflow<bv_closing::day_end_run>(job_name, version{1}, close_open_day); }

std::vector<reaction> schedule_reactions() {
  return {react_to<bv_day_end::contract, bv_day_end::enabled>("start-run", start_first_run),
          when<bv_day_end::contract, bv_day_end::zone_followed>("set-schedule", schedule_at_midnight).in_entity_order(),
          when<bv_day_end::contract, bv_day_end::disabled>("remove-schedule", end_schedule).in_entity_order()};
}

}  // namespace bv::closing
