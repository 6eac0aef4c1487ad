#pragma once

#include <string>
#include <string_view>

#include "base/time.hpp"
#include "runtime/common/money.hpp"

/// Amounts, dates and countries as people of a language write them. A language is a tag as `de` or `pt-BR`; one that is
/// empty or unknown is English.
namespace bv::common {

/// "12,50 €"
std::string money_in(std::string_view language, const money& amount);
/// "21. November 2026". A zone that is empty or unknown is UTC.
std::string date_in(std::string_view language, timestamp moment, std::string_view zone);
/// "Japan", of "JP".
std::string country_in(std::string_view language, const std::string& code);

/// Whether ISO 3166 has these two capitals.
bool is_country(std::string_view code);

}  // namespace bv::common
