#include "runtime/common/money.hpp"

#include <algorithm>
#include <charconv>

#include "runtime/common/currency.hpp"
#include "runtime/common/rejection.hpp"

namespace bv::common {
namespace {

auto too_large() { return malformed("amount_too_large", "the amount does not fit 64 bits of minor units"); }

std::size_t decimals_of(std::string_view code) {
  const auto found = find_currency(code);
  return found ? found->digits : 2;
}

bool all_digits(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return c >= '0' && c <= '9'; });
}

}  // namespace

result<money> times(const money& each, std::uint32_t count) {
  money product{0, each.currency};
  if (__builtin_mul_overflow(each.minor, std::int64_t{count}, &product.minor)) return too_large();
  return product;
}

result<void> require_same_currency(const money& left, const money& right) {
  if (left.currency == right.currency) return {};
  return rejected("currency_mixed", "amounts in " + left.currency + " and " + right.currency + " cannot be combined");
}

result<money> plus(const money& left, const money& right) {
  BV_TRY(require_same_currency(left, right));
  money sum{0, left.currency};
  if (__builtin_add_overflow(left.minor, right.minor, &sum.minor)) return too_large();
  return sum;
}

result<money> minus(const money& left, const money& right) {
  BV_TRY(require_same_currency(left, right));
  money difference{0, left.currency};
  if (__builtin_sub_overflow(left.minor, right.minor, &difference.minor)) return too_large();
  return difference;
}

std::optional<money> price_in(std::string_view currency, const money& main, std::span<const money> others) {
  if (currency.empty() || currency == main.currency) return main;
  for (const auto& one : others)
    if (one.currency == currency) return one;
  return std::nullopt;
}

std::string to_text(const money& amount) {
  const auto decimals = decimals_of(amount.currency);
  // Through unsigned, so that the most negative amount has a magnitude too.
  auto digits = std::to_string(amount.minor < 0 ? 0 - static_cast<std::uint64_t>(amount.minor)
                                                : static_cast<std::uint64_t>(amount.minor));
  if (digits.size() <= decimals) digits.insert(0, decimals + 1 - digits.size(), '0');
  if (decimals > 0) digits.insert(digits.size() - decimals, 1, '.');
  return (amount.minor < 0 ? "-" : "") + digits + " " + amount.currency;
}

result<std::int64_t> parse_amount(std::string_view text, std::string_view currency) {
  const auto decimals = decimals_of(currency);
  const auto bad = [&](const std::string& why) {
    return malformed("bad_money",
                     "'" + std::string(text) + "' is not a valid amount of " + std::string(currency) + ": " + why);
  };
  const bool negative = text.starts_with('-');
  const auto digits = text.substr(negative ? 1 : 0);
  const auto point = std::min(digits.find('.'), digits.size());
  const auto whole = digits.substr(0, point);
  const auto part = point < digits.size() ? digits.substr(point + 1) : std::string_view();
  if (whole.empty() || !all_digits(whole) || !all_digits(part) || (part.empty() && point < digits.size())) {
    const auto sample = to_text({1250, std::string(currency)});
    return bad("write it as " + sample.substr(0, sample.find(' ')));
  }
  if (part.size() > decimals) return bad("the currency has " + std::to_string(decimals) + " decimals");
  std::string all = (negative ? "-" : "") + std::string(whole) + std::string(part);
  all.append(decimals - part.size(), '0');
  std::int64_t minor = 0;
  if (std::from_chars(all.data(), all.data() + all.size(), minor).ec != std::errc()) return bad("it is too large");
  return minor;
}

result<money> parse_money(std::string_view text) {
  const auto space = text.find(' ');
  if (space == text.npos)
    return malformed("bad_money", "'" + std::string(text) + "' is not a valid amount of money: write it as 12.50 USD");
  BV_ASSIGN(const auto of, require_currency(text.substr(space + 1)));
  BV_ASSIGN(const auto minor, parse_amount(text.substr(0, space), of.code));
  return money{minor, std::string(of.code)};
}

}  // namespace bv::common
