#include "actors/shared/risk/rules/history.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/encoding.hpp>

#include "actors/shared/risk/rules/exchange_rates.hpp"

namespace bv::risk {

attempt attempt_of(const assessment& assessed) {
  return {assessed.at, in_dollars(assessed.amount, {}).value_or(0),
          static_cast<std::uint32_t>(hash64(assessed.destination)), assessed.action == action::decline,
          assessed.amount};
}

void add_attempt(history& earlier, const assessment& assessed) {
  if (earlier.count++ == 0) earlier.first_at = assessed.at;
  if (earlier.recent.size() >= recent_attempts_max) earlier.recent.erase(earlier.recent.begin());
  earlier.recent.push_back(attempt_of(assessed));
}

void mark_failed(history& earlier, timestamp assessed_at) {
  const auto found = std::ranges::find(earlier.recent.rbegin(), earlier.recent.rend(), assessed_at, &attempt::at);
  if (found != earlier.recent.rend()) found->failed = true;
}

}  // namespace bv::risk
