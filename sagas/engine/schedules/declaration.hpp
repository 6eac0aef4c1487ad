#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace bv::sagas::schedule {

// Defined in base/schema/sagas/schedule.hpp, which <bitvelocity/schedule.hpp> includes.
enum class overlap_policy : std::uint16_t;
enum class missed_policy : std::uint16_t;

/// A schedule in code. docs/concepts/schedules.md describes the rules and the policies.
struct declaration {
  std::string name;                  ///< the schedule's ID
  std::string rule;                  ///< "0 9 1 * *", "every 5 minutes" or "every month on day 1 at 09:00"
  std::string zone = {};             ///< "Europe/Berlin"; empty means UTC
  std::string saga = {};             ///< the name of a saga in any language
  std::string input = {};            ///< a JSON object; empty means {}
  std::string time_field = {};       ///< a field of the input that receives the scheduled time; empty for none
  overlap_policy overlap = {};       ///< skip (default), queue, allow or replace
  missed_policy missed = {};         ///< latest (default), skip or all
  std::uint16_t catch_up_max = 100;  ///< the most times that `all` runs after an outage: 1 to 100
  std::string source = {};           ///< "file:line" for error messages; may be empty
};

/// The policy with that name. Error `unknown_value`, which lists the names.
result<overlap_policy> parse_overlap_policy(std::string_view name);
result<missed_policy> parse_missed_policy(std::string_view name);

}  // namespace bv::sagas::schedule
