#include "runtime/common/currency.hpp"

#include <array>
#include <cctype>
#include <utility>

#include "runtime/common/rejection.hpp"

namespace bv::common {
namespace {

// As of 2026. A code takes four places.
constexpr std::string_view whole_units = "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX UYI VND VUV XAF XOF XPF";
constexpr std::string_view thousandths = "BHD IQD JOD KWD LYD OMR TND";
constexpr std::string_view ten_thousandths = "CLF UYW";
constexpr std::string_view hundredths =
    "AED AFN ALL AMD AOA ARS AUD AWG AZN BAM BBD BDT BMD BND BOB BOV BRL BSD BTN BWP BYN BZD CAD CDF CHE CHF "
    "CHW CNY COP COU CRC CUP CVE CZK DKK DOP DZD "
    "EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GTQ GYD HKD HNL HTG HUF IDR ILS INR IRR JMD KES KGS KHR KPW "
    "KYD KZT LAK LBP LKR LRD LSL MAD MDL MGA MKD "
    "MMK MNT MOP MRU MUR MVR MWK MXN MXV MYR MZN NAD NGN NIO NOK NPR NZD PAB PEN PGK PHP PKR PLN QAR RON RSD "
    "RUB SAR SBD SCR SDG SEK SGD SHP SLE SOS SRD "
    "SSP STN SVC SYP SZL THB TJS TMT TOP TRY TTD TWD TZS UAH USD USN UYU UZS VED VES WST XCD XCG YER ZAR ZMW "
    "ZWG";
constexpr std::array by_digits{std::pair{whole_units, std::uint8_t{0}}, std::pair{hundredths, std::uint8_t{2}},
                               std::pair{thousandths, std::uint8_t{3}}, std::pair{ten_thousandths, std::uint8_t{4}}};

std::string in_capitals(std::string_view code) {
  std::string capitals;
  for (const char letter : code) capitals += static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  return capitals;
}

}  // namespace

std::optional<currency> find_currency(std::string_view code) {
  if (code.size() != 3 || code.find(' ') != code.npos) return {};
  for (const auto& [codes, digits] : by_digits)
    if (const auto at = codes.find(code); at != codes.npos) return currency{codes.substr(at, 3), digits};
  return {};
}

result<currency> require_currency(std::string_view code, std::string where) {
  if (const auto found = find_currency(code)) return *found;
  const auto capitals = in_capitals(code);
  const auto meant =
      find_currency(capitals) ? "; it is written " + capitals : std::string("; use an ISO 4217 code, such as USD");
  return malformed("currency_unknown", "there is no currency \"" + std::string(code) + "\"" + meant, std::move(where));
}

}  // namespace bv::common
