// Schedules start a saga at the times of a rule (docs/concepts/schedules.md).
//
//     bv::domain("bikes").saga(billing()).schedule({.name = "monthly_billing",
//                                                   .rule = "every month on day 1 at 09:00",
//                                                   .zone = "Europe/Berlin",
//                                                   .saga = "billing",
//                                                   .time_field = "period"})
#pragma once

#include <string>
#include <string_view>

#include "base/schema/sagas/schedule.hpp"
#include "base/time.hpp"
#include "sagas/engine/call.hpp"
#include "sagas/engine/schedules/declaration.hpp"

namespace bv {

/// A schedule's name, rule, saga and policies. `domain::schedule` declares one.
using schedule_definition = sagas::schedule::declaration;

/// For a time that is due while the previous run is unfinished: `skip`, `queue`, `allow` or `replace`.
using sagas::schedule::overlap_policy;

/// For the times that pass during an outage: `latest`, `skip` or `all`.
using sagas::schedule::missed_policy;

/// The first time of a rule after `after`, such as `next_time("0 9 1 * *", "Europe/Berlin", now)`. An empty zone is
/// UTC. It reads no clock, so a workflow may call it. Errors: `schedule_rule_invalid`, `schedule_zone_unknown`.
result<timestamp> next_time(std::string_view rule, std::string_view zone, timestamp after);

/// A call for a saga or a reaction that creates a schedule, such as one per customer, or replaces its settings.
sagas::call set_schedule(const schedule_definition& schedule);

/// A call that removes such a schedule. It also succeeds if there is none.
sagas::call remove_schedule(std::string name);

}  // namespace bv
