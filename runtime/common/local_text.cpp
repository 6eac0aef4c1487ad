#include "runtime/common/local_text.hpp"

#include <unicode/datefmt.h>
#include <unicode/numberformatter.h>
#include <unicode/timezone.h>

#include <algorithm>
#include <map>
#include <memory>
#include <span>

#include "base/assert.hpp"
#include "runtime/common/calendar.hpp"
#include "runtime/common/currency.hpp"

namespace bv::common {
namespace {

/// For a language that it does not know ICU would take the machine's.
icu::Locale locale_of(std::string_view language) {
  UErrorCode failed = U_ZERO_ERROR;
  const auto asked = icu::Locale::forLanguageTag(std::string(language), failed);
  // ICU creates the list on first use. TSan sees the synchronization of this static, but not that inside ICU.
  static const auto all = [] {
    std::int32_t count = 0;
    const auto* const first = icu::Locale::getAvailableLocales(count);
    return std::span(first, first + count);
  }();
  const bool known = U_SUCCESS(failed) && std::ranges::any_of(all, [&](const icu::Locale& one) {
                       return std::string_view(one.getName()) == asked.getLanguage();
                     });
  return known ? asked : icu::Locale::getEnglish();
}

/// ICU takes far longer to set a locale or a formatter up than to use it, so each thread keeps some.
template <class Value>
class format_cache {
 public:
  /// Valid until the next call.
  template <class Make>
  const Value& find_or_make(std::string_view key, const Make& make) {
    if (const auto found = values_.find(key); found != values_.end()) return found->second;
    if (values_.size() >= values_max) values_.clear();
    return values_.emplace(key, make()).first->second;
  }

 private:
  static constexpr std::size_t values_max = 16;
  std::map<std::string, Value, std::less<>> values_;
};

std::string utf8_of(const icu::UnicodeString& text) {
  std::string made;
  return text.toUTF8String(made);
}

}  // namespace

std::string money_in(std::string_view language, const money& amount) {
  const auto known = find_currency(amount.currency);
  if (!known) return to_text(amount);
  thread_local format_cache<icu::number::LocalizedNumberFormatter> formats;
  UErrorCode failed = U_ZERO_ERROR;
  const auto& format = formats.find_or_make(std::string(amount.currency).append(language), [&] {
    return icu::number::NumberFormatter::withLocale(locale_of(language))
        .unit(icu::CurrencyUnit(icu::StringPiece(amount.currency), failed))
        .precision(icu::number::Precision::fixedFraction(known->digits));
  });
  const auto exact = std::to_string(amount.minor) + "E-" + std::to_string(known->digits);
  const auto made = format.formatDecimal(exact, failed).toString(failed);
  return U_SUCCESS(failed) ? utf8_of(made) : to_text(amount);
}

std::string date_in(std::string_view language, timestamp moment, std::string_view zone) {
  thread_local format_cache<std::unique_ptr<icu::DateFormat>> formats;
  const auto& form = formats.find_or_make(language, [&] {
    std::unique_ptr<icu::DateFormat> format(
        icu::DateFormat::createDateInstance(icu::DateFormat::kLong, locale_of(language)));
    BV_ASSERT(format != nullptr, "ICU has its data");
    format->setTimeZone(*icu::TimeZone::getGMT());
    return format;
  });
  const std::chrono::milliseconds midnight = day_of(moment, zone).time_since_epoch();
  icu::UnicodeString made;
  return utf8_of(form->format(static_cast<UDate>(midnight.count()), made));
}

std::string country_in(std::string_view language, const std::string& code) {
  thread_local format_cache<icu::Locale> locales;
  const auto& locale = locales.find_or_make(language, [&] { return locale_of(language); });
  icu::UnicodeString made;
  return utf8_of(icu::Locale("", code.c_str()).getDisplayCountry(locale, made));
}

bool is_country(std::string_view code) {
  if (code.size() != 2) return false;
  for (const auto* one = icu::Locale::getISOCountries(); *one != nullptr; ++one)
    if (code[0] == (*one)[0] && code[1] == (*one)[1]) return true;
  return code == "XK";  // Kosovo has no code of ISO's, and carriers use this one
}

}  // namespace bv::common
