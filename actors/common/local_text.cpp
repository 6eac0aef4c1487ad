#include "actors/common/local_text.hpp"

#include <unicode/datefmt.h>
#include <unicode/numberformatter.h>
#include <unicode/timezone.h>

#include <algorithm>
#include <memory>

#include "actors/common/calendar.hpp"
#include "actors/common/currency.hpp"
#include "base/assert.hpp"

namespace bv::common {
namespace {

/// For a language that it does not know ICU would take the machine's.
icu::Locale locale_of(std::string_view language) {
  UErrorCode failed = U_ZERO_ERROR;
  const auto asked = icu::Locale::forLanguageTag(std::string(language), failed);
  std::int32_t count = 0;
  const auto* const all = icu::Locale::getAvailableLocales(count);
  const bool known = U_SUCCESS(failed) && std::any_of(all, all + count, [&](const icu::Locale& one) {
                       return std::string_view(one.getName()) == asked.getLanguage();
                     });
  return known ? asked : icu::Locale::getEnglish();
}

std::string utf8_of(const icu::UnicodeString& text) {
  std::string made;
  return text.toUTF8String(made);
}

}  // namespace

std::string money_in(std::string_view language, const money& amount) {
  const auto known = find_currency(amount.currency);
  if (!known) return to_text(amount);
  UErrorCode failed = U_ZERO_ERROR;
  const auto exact = std::to_string(amount.minor) + "E-" + std::to_string(known->digits);
  const auto made = icu::number::NumberFormatter::withLocale(locale_of(language))
                        .unit(icu::CurrencyUnit(icu::StringPiece(amount.currency), failed))
                        .precision(icu::number::Precision::fixedFraction(known->digits))
                        .formatDecimal(exact, failed)
                        .toString(failed);
  return U_SUCCESS(failed) ? utf8_of(made) : to_text(amount);
}

std::string date_in(std::string_view language, timestamp moment, std::string_view zone) {
  const std::unique_ptr<icu::DateFormat> form(
      icu::DateFormat::createDateInstance(icu::DateFormat::kLong, locale_of(language)));
  BV_ASSERT(form != nullptr, "ICU has its data");
  form->setTimeZone(*icu::TimeZone::getGMT());
  const std::chrono::milliseconds midnight = day_of(moment, zone).time_since_epoch();
  icu::UnicodeString made;
  return utf8_of(form->format(static_cast<UDate>(midnight.count()), made));
}

std::string country_in(std::string_view language, const std::string& code) {
  icu::UnicodeString made;
  return utf8_of(icu::Locale("", code.c_str()).getDisplayCountry(locale_of(language), made));
}

bool is_country(std::string_view code) {
  for (const auto* one = icu::Locale::getISOCountries(); *one != nullptr; ++one)
    if (code == *one) return true;
  return code == "XK";  // Kosovo has no code of ISO's, and carriers use this one
}

}  // namespace bv::common
