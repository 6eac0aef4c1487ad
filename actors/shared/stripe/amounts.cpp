#include "actors/shared/stripe/amounts.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/money.hpp>
#include <cctype>

namespace bv::stripe {
namespace {

using namespace std::string_view_literals;

// ISK and UGX have no minor unit either, but Stripe still wants them in hundredths.
constexpr std::array without_decimals{"BIF"sv, "CLP"sv, "DJF"sv, "GNF"sv, "JPY"sv, "KMF"sv, "KRW"sv, "MGA"sv,
                                      "PYG"sv, "RWF"sv, "VND"sv, "VUV"sv, "XAF"sv, "XOF"sv, "XPF"sv};
constexpr std::array with_three_decimals{"BHD"sv, "JOD"sv, "KWD"sv, "OMR"sv, "TND"sv};

/// Far above what a card pays; so that scaling can't overflow.
constexpr std::int64_t amount_max = 1'000'000'000'000'000;

/// So many of Stripe's units are so many of ours; one of the two is 1.
struct scale {
  std::int64_t theirs = 1, ours = 1;
};

scale scale_of(std::string_view code) {
  const int theirs = std::ranges::count(without_decimals, code) > 0      ? 0
                     : std::ranges::count(with_three_decimals, code) > 0 ? 3
                                                                         : 2;
  const auto known = common::find_currency(code);
  const int ours = known ? known->digits : theirs;
  scale made;
  for (int digits = ours; digits < theirs; ++digits) made.theirs *= 10;
  for (int digits = theirs; digits < ours; ++digits) made.ours *= 10;
  return made;
}

}  // namespace

result<std::int64_t> to_stripe(const common::money& amount) {
  const auto by = scale_of(amount.currency);
  if (amount.minor <= 0 || amount.minor > amount_max || amount.minor % by.ours != 0)
    return failure(error_kind::conflict, "amount_not_payable", "Stripe does not support the amount " + to_text(amount));
  return amount.minor / by.ours * by.theirs;
}

common::money from_stripe(std::int64_t amount, std::string_view currency) {
  std::string code(currency);
  for (auto& c : code) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
  const auto by = scale_of(code);
  return {std::clamp<std::int64_t>(amount, 0, amount_max) / by.theirs * by.ours, code};
}

std::string currency_of(const common::money& amount) {
  auto code = amount.currency;
  for (auto& c : code) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return code;
}

}  // namespace bv::stripe
