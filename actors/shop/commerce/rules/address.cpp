#include "actors/shop/commerce/rules/address.hpp"

#include <algorithm>
#include <array>
#include <bitvelocity/toolkit/language.hpp>
#include <bitvelocity/toolkit/rules.hpp>
#include <bitvelocity/toolkit/strings.hpp>

#include "actors/shop/commerce/rules/pricing/regions.hpp"

namespace bv::commerce {
namespace {

enum class layout : std::uint8_t {
  code_first,   ///< "10115 Berlin"
  code_last,    ///< "Boston MA 02108"
  own_lines,    ///< the town, and the code below it
  large_first,  ///< from the code down to the name
};

/// Only what is sure: a country that is not listed takes any postal code, or none.
struct postal_form {
  std::string_view country;
  std::string_view shapes;  ///< of the bare code, between commas: 9 is a digit, A a letter, X either
  layout lines = layout::code_first;
  bool needs_region = false;
};

constexpr std::array<postal_form, 31> postal_forms{{
    {"AT", "9999"},
    {"AU", "9999", layout::code_last, true},
    {"BE", "9999"},
    {"BR", "99999999", layout::code_last, true},
    {"CA", "A9A9A9", layout::code_last, true},
    {"CH", "9999"},
    {"CN", "999999", layout::large_first, true},
    {"CZ", "99999"},
    {"DE", "99999"},
    {"DK", "9999"},
    {"ES", "99999"},
    {"FI", "99999"},
    {"FR", "99999"},
    {"GB", "A99AA,AXX9AA,AA9X9AA", layout::own_lines},
    {"HK", "", layout::own_lines},
    {"IE", "", layout::own_lines},
    {"IN", "999999", layout::code_last, true},
    {"IT", "99999"},
    {"JP", "9999999", layout::large_first, true},
    {"KR", "99999", layout::large_first},
    {"MX", "99999", layout::code_first, true},
    {"NL", "9999AA"},
    {"NO", "9999"},
    {"NZ", "9999", layout::code_last},
    {"PL", "99999"},
    {"PT", "9999999"},
    {"SE", "99999"},
    {"SG", "999999", layout::code_last},
    {"TW", "", layout::large_first},
    {"US", "99999,999999999", layout::code_last, true},
    {"ZA", "9999", layout::own_lines},
}};

postal_form form_of(std::string_view country) {
  const auto* const found = std::ranges::find(postal_forms, country, &postal_form::country);
  return found == postal_forms.end() ? postal_form{} : *found;
}

bool has_shape(std::string_view code, std::string_view shape) {
  return std::ranges::equal(code, shape, [](char c, char kind) {
    return (c >= '0' && c <= '9' && kind != 'A') || (c >= 'A' && c <= 'Z' && kind != '9');
  });
}

bool has_any_shape(std::string_view code, std::string_view shapes) {
  return std::ranges::any_of(split(shapes, ','), [&](const auto& shape) { return has_shape(code, shape); });
}

constexpr std::string_view outward_code_shapes = "A9,A9X,AA9,AA9X";
constexpr std::string_view inward_code_shape = "9AA";

/// Removes the country from "SE-114 55" or "D-10115". Only numeric codes can be told apart from such a prefix.
std::string national_postal_code(const std::string& country, std::string_view typed) {
  constexpr std::array<std::string_view, 10> vehicle_codes{"AT A", "BE B", "DE D", "ES E", "FI FIN",
                                                           "FR F", "IT I", "NO N", "PT P", "SE S"};
  auto code = bare_postal_code(typed);
  if (!form_of(country).shapes.starts_with('9')) return code;
  const auto prefix = code.substr(0, code.find_first_of("0123456789"));
  if (prefix.empty()) return code;
  if (prefix == country || std::ranges::count(vehicle_codes, country + " " + prefix) > 0) code.erase(0, prefix.size());
  return code;
}

std::string trimmed(std::string text) {
  text.erase(text.find_last_not_of(' ') + 1);
  text.erase(0, text.find_first_not_of(' '));
  return text;
}

result<void> require_known_country(const std::string& country, const std::string& where) {
  if (common::is_country(country)) return {};
  return common::malformed("address_invalid", "there is no country " + country + (country == "UK" ? "; write GB" : ""),
                           where + ".country");
}

std::string in_one_line(std::initializer_list<std::string_view> parts) {
  std::string line;
  for (const auto part : parts)
    if (!part.empty()) line.append(line.empty() ? "" : " ").append(part);
  return line;
}

}  // namespace

std::string as_code(std::string_view typed) {
  if (typed.empty()) return {};
  auto code = trimmed(common::folded(typed));
  for (auto& c : code)
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
  return code;
}

std::string bare_postal_code(std::string_view typed) {
  auto code = as_code(typed);
  std::erase_if(code, [](char c) { return !has_shape({&c, 1}, "X"); });
  return code;
}

std::string as_postal_prefix(std::string_view typed) {
  const auto code = as_code(typed);
  const auto outward = code.substr(0, code.find(' '));
  auto bare = bare_postal_code(code);
  if (bare.size() > outward.size() && has_any_shape(outward, outward_code_shapes)) bare.insert(outward.size(), " ");
  return bare;
}

bool is_in_postal_zone(const destination& to, std::string_view prefix) {
  if (prefix.empty()) return true;
  const std::string_view code = to.postal_code;
  const bool british = to.country == "GB" || to.country == "GG" || to.country == "IM" || to.country == "JE";
  if (!british) return code.starts_with(bare_postal_code(prefix));
  // A quote may have only the outward code.
  const auto split_at = code.size() - std::min(code.size(), inward_code_shape.size());
  const auto outward = has_shape(code.substr(split_at), inward_code_shape) ? code.substr(0, split_at) : code;
  if (const auto space = prefix.find(' '); space != prefix.npos)
    return outward == prefix.substr(0, space) && code.starts_with(bare_postal_code(prefix));
  if (!code.starts_with(prefix)) return false;
  const auto rest = outward.substr(std::min(outward.size(), prefix.size()));
  if (has_any_shape(prefix, "A,AA")) return !has_shape(rest.substr(0, 1), "A");
  if (!has_any_shape(prefix, outward_code_shapes)) return true;
  return outward.starts_with(prefix) && (rest.empty() || has_shape(rest, "A"));  // EC1 contains EC1A
}

result<destination> checked(destination typed, const std::string& where) {
  typed = destination_of({.region = typed.region, .postal_code = typed.postal_code, .country = typed.country});
  BV_TRY(require_known_country(typed.country, where));
  return typed;
}

result<address> checked(address typed, const std::string& where) {
  const auto place = destination_of(typed);
  BV_TRY(require_known_country(place.country, where));
  const auto form = form_of(place.country);
  const auto fault = [&](const std::string& needs, const char* field) {
    return common::malformed("address_invalid", "an address in " + place.country + " needs " + needs, where + field);
  };
  if (as_code(typed.name).empty()) return fault("a name", ".name");
  if (as_code(typed.line1).empty()) return fault("a street", ".line1");
  if (form.needs_region && place.region.empty()) return fault("its state, province or prefecture", ".region");
  if (!form.shapes.empty() && !has_any_shape(place.postal_code, form.shapes))
    return fault("a postal code of the form " + std::string(form.shapes) + " (9 a digit, A a letter, X either)",
                 ".postalCode");
  if (!form.shapes.empty() && place.country != "SG" && as_code(typed.city).empty()) return fault("a city", ".city");
  typed.country = place.country;
  typed.postal_code = as_code(typed.postal_code);
  return typed;
}

destination destination_of(const address& whole) {
  const auto country = as_code(whole.country);
  return {country, region_code(country, whole.region), national_postal_code(country, whole.postal_code)};
}

std::vector<std::string> address_lines(const address& of, std::string_view language,
                                       const std::function<std::string(std::string_view)>& plain) {
  const auto name = plain(of.name), company = plain(of.company), city = plain(of.city);
  const auto first = plain(of.line1), second = plain(of.line2), code = plain(of.postal_code);
  std::vector<std::string> all{name, company, first, second};
  switch (form_of(of.country).lines) {
    case layout::code_first: all.push_back(in_one_line({code, city, of.region})); break;
    case layout::code_last: all.push_back(in_one_line({city, of.region, code})); break;
    case layout::own_lines: all.insert(all.end(), {city, of.region, code}); break;
    case layout::large_first: all = {code, in_one_line({of.region, city}), first, second, company, name}; break;
  }
  all.push_back(common::country_in(language, of.country));
  std::erase(all, "");
  return all;
}

}  // namespace bv::commerce
