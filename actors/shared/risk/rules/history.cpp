#include "actors/shared/risk/rules/history.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/encoding.hpp>
#include <bitvelocity/toolkit/money.hpp>

namespace bv::risk {
namespace {

double in_dollars(const common::money& amount) {
  auto value = static_cast<double>(amount.minor);
  if (const auto rate = common::ten_thousand_dollars_in(amount.currency))
    return value * 10'000 / static_cast<double>(*rate);
  const auto currency = common::find_currency(amount.currency);
  for (int digits = currency ? currency->digits : 2; digits > 0; --digits) value /= 10;
  return value;
}

}  // namespace

attempt attempt_of(const assessment& assessed) {
  return {assessed.at, in_dollars(assessed.amount), static_cast<std::uint32_t>(hash64(assessed.destination)),
          assessed.action == action::decline};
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
