#pragma once

#include <string>

#include "base/schema/json/json.hpp"
#include "runtime/inspection/inspector.hpp"

namespace bv::edge {

/// A trial, and how much of it its caller may see. The kinds of the events are his in any case, as in a receipt.
struct trial_shown {
  runtime::trial outcome;
  bool shows_events = false, shows_states = false;
};

/// As every protocol tells it: `Trial` of /openapi.json.
result<std::string> trial_json(const schema::aggregate_contract& of, const trial_shown& shown, schema::instants times);

}  // namespace bv::edge
