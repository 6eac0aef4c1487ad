#pragma once

#include "sim/plan/plan.hpp"

namespace bv::sim::format {

/// [growth]. See format.hpp.
template <class Fields>
void describe(Fields& fields, growth_limit& limit) {
  fields.time("from", limit.from);
  fields.time("until", limit.until);
  fields.number("percent_max", limit.percent_max, 0, 1000);
  fields.number("slack_bytes", limit.slack_bytes, 0, 1'000'000'000);
  fields.texts("may_grow", limit.may_grow);
}

}  // namespace bv::sim::format
