#include "actors/shop/catalogue/sheets/cells.hpp"

#include <re2/re2.h>
#include <unicode/dcfmtsym.h>
#include <unicode/dtptngen.h>
#include <unicode/locid.h>

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/calendar.hpp>
#include <bitvelocity/toolkit/money.hpp>
#include <bitvelocity/toolkit/strings.hpp>
#include <memory>

namespace bv::catalogue::sheets {
namespace {

using namespace std::string_view_literals;
using common::local_time;

/// Languages in which Windows saves "CSV" in code page 1252.
constexpr std::array western{"ca"sv, "da"sv, "de"sv, "en"sv, "es"sv, "fi"sv, "fr"sv,
                             "is"sv, "it"sv, "nb"sv, "nl"sv, "pt"sv, "sv"sv};
constexpr std::array yes_words{"yes"sv, "y"sv, "true"sv, "1"sv, "x"sv, "ja"sv, "wahr"sv, "oui"sv, "vrai"sv, "はい"sv};
constexpr std::array no_words{"no"sv, "n"sv, "false"sv, "0"sv, "nein"sv, "falsch"sv, "non"sv, "faux"sv, "いいえ"sv};
/// Shift_JIS has the yen where ASCII has the backslash.
constexpr std::array<std::pair<std::string_view, std::string_view>, 6> signs{
    {{"€", "EUR"}, {"£", "GBP"}, {"$", "USD CAD AUD NZD SGD HKD MXN"}, {"¥", "JPY CNY"}, {"\\", "JPY"}, {"円", "JPY"}}};

constexpr std::array<std::pair<char, std::string_view>, 4> cell_escapes{
    {{'\r', "_x000D_"}, {'\0', "_x0000_"}, {' ', "_x0020_"}, {'_', "_x005F_"}}};

bool is_one_of(std::string_view word, const auto& words) { return std::ranges::find(words, word) != words.end(); }

/// Full-width digits and unusual spaces become those of ASCII.
std::string plain_cell(std::string_view cell) {
  auto text = common::folded(cell);
  if (text.starts_with("−")) text.replace(0, "−"sv.size(), "-");
  text.erase(text.find_last_not_of(" \t") + 1);
  return text.erase(0, text.find_first_not_of(" \t"));
}

/// Nothing if the text is no number with this decimal sign.
std::optional<std::string> number_with(const std::string& text, char decimal) {
  // Groups of two are India's.
  static const RE2 with_point(R"((-?)(\d+|[1-9]\d{0,2}(?:[, '’]\d{2,3})*[, '’]\d{3})(?:\.(\d+))?)");
  static const RE2 with_comma(R"((-?)(\d+|[1-9]\d{0,2}(?:[. '’]\d{3})+)(?:,(\d+))?)");
  std::string sign, whole, fraction;
  if (!RE2::FullMatch(text, decimal == ',' ? with_comma : with_point, &sign, &whole, &fraction)) return std::nullopt;
  std::erase_if(whole, [](char c) { return c < '0' || c > '9'; });
  whole.erase(0, std::min(whole.find_first_not_of('0'), whole.size() - 1));
  fraction.erase(fraction.find_last_not_of('0') + 1);
  return sign + whole + (fraction.empty() ? "" : "." + fraction);
}

/// Takes the date from the beginning of `text`.
result<local_time> take_date(re2::StringPiece& text, std::string_view cell, const habits& with) {
  static const RE2 year_first(
      R"((\d{4}) ?(?:[-/.]|年) ?(\d\d?) ?(?:[-/.]|月) ?(\d\d?)日?(?: ?\(\p{Han}+\))?)");  // and the weekday
  static const RE2 year_last(R"((\d\d?)([-/.]) ?(\d\d?)[-/.] ?(\d{4}|\d\d)\b)");
  local_time at;
  if (RE2::Consume(&text, year_first, &at.year, &at.month, &at.day)) return at;
  char between = 0;
  if (!RE2::Consume(&text, year_last, &at.day, &between, &at.month, &at.year))
    return bad_cell("bad_date", cell, "is not a date: write it as 2027-03-01 09:00");
  const bool short_year = at.year < 100;
  if (short_year) at.year += 2000;
  if (between == '.') return at;
  const bool speaks_for_itself = !short_year && (at.day == at.month || std::max(at.day, at.month) > 12);
  if (!with.month_first && !speaks_for_itself)
    return bad_cell(
        "ambiguous", cell,
        "may begin with the day or the month: specify a locale such as en-US or en-GB, or write it as 2027-03-01");
  if (with.month_first.value_or(at.month > 12)) std::swap(at.day, at.month);
  return at;
}

bool read_time(re2::StringPiece text, local_time& at) {
  static const RE2 time(R"([ t,]+(\d\d?)(?::|時)(\d\d)分?(?::?(\d\d)(?:\.0+|秒)?)? ?(am|pm)?)");
  std::string second, half;
  if (text.empty()) return true;
  if (!RE2::FullMatch(text, time, &at.hour, &at.minute, &second, &half)) return false;
  if (!second.empty()) at.second = std::stoi(second);
  if (half.empty()) return true;
  if (at.hour > 12) return false;
  at.hour = at.hour % 12 + (half == "pm" ? 12 : 0);
  return true;
}

}  // namespace

tl::unexpected<error> bad_cell(const char* code, std::string_view cell, const std::string& why) {
  constexpr std::size_t quoted_max = 40;
  return failure(error_kind::invalid, code, "'" + std::string(common::beginning_of(cell, quoted_max)) + "' " + why);
}

result<habits> habits_of(std::string_view locale, std::string_view time_zone, std::string_view currency) {
  habits made{.time_zone = std::string(time_zone), .currency = std::string(currency)};
  if (!time_zone.empty() && !common::is_time_zone(time_zone))
    return bad_cell("setting_invalid", time_zone, "is not a time zone such as Europe/Berlin or UTC");
  if (!currency.empty() && !common::find_currency(currency))
    return bad_cell("setting_invalid", currency, "is not a currency such as EUR");
  if (locale.empty()) return made;

  const auto where = icu::Locale::createCanonical(std::string(locale).c_str());
  if (*where.getISO3Language() == '\0')
    return bad_cell("setting_invalid", locale, "is not a locale such as de, ja or en-US");
  UErrorCode failed = U_ZERO_ERROR;
  const icu::DecimalFormatSymbols symbols(where, failed);
  const std::unique_ptr<icu::DateTimePatternGenerator> patterns(
      icu::DateTimePatternGenerator::createInstance(where, failed));
  if (U_FAILURE(failed)) return bad_cell("setting_invalid", locale, "is not a locale such as de, ja or en-US");
  made.decimal = symbols.getSymbol(icu::DecimalFormatSymbols::kDecimalSeparatorSymbol) == u"," ? ',' : '.';
  const std::string_view language = where.getLanguage();
  const auto date = patterns->getBestPattern(u"yMd", failed);
  const bool english_of_anywhere = language == "en" && *where.getCountry() == '\0';
  if (!date.startsWith(u"y") && !english_of_anywhere) made.month_first = date.indexOf(u'M') < date.indexOf(u'd');
  made.legacy_encoding = language == "ja" ? "Shift_JIS" : is_one_of(language, western) ? "windows-1252" : "";
  return made;
}

result<std::string> read_number(std::string_view cell, const habits& with) {
  const auto text = plain_cell(cell);
  const auto by_point = with.decimal == ',' ? std::nullopt : number_with(text, '.');
  const auto by_comma = with.decimal == '.' ? std::nullopt : number_with(text, ',');
  if (by_point && by_comma && by_point != by_comma)
    return bad_cell("ambiguous", cell,
                    "may be " + *by_point + " or " + *by_comma + ": specify a locale such as de or en");
  if (by_point || by_comma) return by_point ? *by_point : *by_comma;
  return bad_cell("bad_number", cell,
                  with.decimal == ',' ? "is not a number such as 1234,5" : "is not a number such as 1234.5");
}

result<common::money> read_money(std::string_view cell, std::string_view currency, const habits& with) {
  BV_TRY(common::require_currency(currency));
  auto text = plain_cell(cell);
  const auto drop = [&](std::string_view sign) {
    if (text.starts_with(sign)) text.erase(0, sign.size());
    if (text.ends_with(sign)) text.resize(text.size() - sign.size());
  };
  drop(common::folded(currency));
  for (const auto& [sign, currencies] : signs)
    if (currencies.find(currency) != currencies.npos) drop(sign);
  const auto number = read_number(text, with);
  if (!number && number.error().code == "bad_number")
    return bad_cell(
        "bad_money", cell,
        "is not an amount of " + std::string(currency) + (with.decimal == ',' ? " such as 12,50" : " such as 12.50"));
  if (!number) return failure(number.error());
  BV_ASSIGN(const auto minor, common::parse_amount(*number, currency));
  return common::money{minor, std::string(currency)};
}

result<bool> read_yes_no(std::string_view cell) {
  const auto word = plain_cell(cell);
  if (is_one_of(word, yes_words)) return true;
  if (is_one_of(word, no_words)) return false;
  return bad_cell("bad_yes_no", cell, "is neither yes nor no");
}

result<timestamp> read_moment(std::string_view cell, const habits& with) {
  constexpr int year_min = 1971, year_max = 2200;
  if (const auto with_offset = parse_rfc3339(cell)) return with_offset;
  const auto text = plain_cell(cell);
  re2::StringPiece rest(text);
  BV_ASSIGN(auto at, take_date(rest, cell, with));
  if (!read_time(rest, at)) return bad_cell("bad_date", cell, "has no valid time, such as 09:00, after its date");
  if (with.time_zone.empty())
    return bad_cell("ambiguous", cell, "depends on the time zone: specify one, such as Europe/Berlin");
  const auto moment = at.year < year_min || at.year > year_max ? std::nullopt : common::moment_of(at, with.time_zone);
  if (!moment) return bad_cell("bad_date", cell, "is not a valid time in " + with.time_zone + " between 1971 and 2200");
  return *moment;
}

std::string_view trimmed_cell(std::string_view cell) {
  constexpr std::array blanks{" "sv, "\t"sv, "\n"sv, "\xc2\xa0"sv};
  for (std::size_t size = 0; size != cell.size();) {
    size = cell.size();
    for (const auto blank : blanks) {
      if (cell.starts_with(blank)) cell.remove_prefix(blank.size());
      if (cell.ends_with(blank)) cell.remove_suffix(blank.size());
    }
  }
  return cell;
}

result<void> check_not_rounded(std::string_view sku) {
  static const RE2 scientific(R"(\d+(?:[.,]\d+)?[Ee]\+\d+)");
  if (sku.find('+') == sku.npos || !RE2::FullMatch(re2::StringPiece(sku.data(), sku.size()), scientific)) return {};
  return bad_cell("sku_rounded", sku, "is a number that the spreadsheet has rounded: format the column as text");
}

std::string escaped_cell(std::string_view text) {
  std::string cell;
  for (; !text.empty(); text.remove_prefix(1)) {
    const bool needed = text.front() == '\r' || text.front() == '\0' || text.starts_with("_x00");
    cell += needed ? std::ranges::find(cell_escapes, text.front(), &std::pair<char, std::string_view>::first)->second
                   : text.substr(0, 1);
  }
  return cell;
}

std::string escaped_heading(std::string_view name) {
  return name.starts_with(' ') ? "_x0020_" + escaped_cell(name.substr(1)) : escaped_cell(name);
}

std::string unescaped_cell(std::string_view cell) {
  if (cell.find("_x00") == cell.npos) return std::string(cell);
  std::string text;
  while (!cell.empty()) {
    const auto* const escape =
        std::ranges::find_if(cell_escapes, [&](const auto& pair) { return cell.starts_with(pair.second); });
    text += escape == cell_escapes.end() ? cell.front() : escape->first;
    cell.remove_prefix(escape == cell_escapes.end() ? 1 : escape->second.size());
  }
  return text;
}

std::string number_cell(std::string_view number, char decimal) {
  std::string cell(number);
  const auto point = cell.find('.');
  if (point == cell.npos) return cell;
  cell[point] = decimal;
  return cell.size() - point == 4 ? cell + '0' : cell;  // three decimals look like thousands
}

}  // namespace bv::catalogue::sheets
