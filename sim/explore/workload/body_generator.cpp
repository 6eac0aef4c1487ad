#include "sim/explore/workload/body_generator.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cmath>
#include <iterator>
#include <limits>

#include "sim/explore/workload/pattern_text.hpp"

namespace bv::sim::explorer {
namespace {

namespace json = boost::json;
using namespace std::chrono_literals;
using schema::kind;

constexpr int body_depth_max = 5;
constexpr int value_attempts_max = 8;
constexpr std::size_t pattern_spread_max = 24;
/// Small amounts of money are multiples of this many minor units.
constexpr std::int64_t money_unit = 1000;
/// Of a number without a declared limit. A handler may well loop over it.
constexpr std::int64_t plain_number_max = 100'000;
/// A list or text is made as long as its limit only up to this size.
constexpr std::uint32_t generated_length_max = 64;

bool text_fits(const schema::field& field, const std::string& text) {
  const auto length = schema::characters(text);
  return length >= field.bounds.min_length.value_or(0) && length <= field.bounds.max_length.value_or(length) &&
         (!field.bounds.matches || field.bounds.matches->matches(text));
}

template <class Value>
const Value& element_of_set(const std::set<Value>& values, space::chooser& random) {
  return *std::next(values.begin(), static_cast<std::ptrdiff_t>(random.source().below(values.size())));
}

/// A list's limits and example do not apply to its elements.
schema::field element_of(schema::field list) {
  list.bounds = {};
  list.example.clear();
  return list;
}

json::value example_of(const schema::field& field) {
  boost::system::error_code ignored;
  return field.example.empty() ? json::value() : json::parse(field.example, ignored);
}

}  // namespace

json::object body_generator::message(const schema::struct_type& type, int depth) {
  json::object made;
  const auto* const alternative = type.is_union() ? &random_.element(type.fields()) : nullptr;
  // Texts come first, because the other values depend on the entities that they name.
  std::vector<const schema::field*> fields;
  for (const auto& field : type.fields()) fields.push_back(&field);
  std::ranges::stable_partition(fields, [](const schema::field* field) { return field->of == kind::text; });
  for (const auto* const next : fields) {
    const auto& field = *next;
    if (alternative != nullptr ? &field != alternative : field.internal) continue;
    const bool may_be_omitted = !field.required && !field.generated && alternative == nullptr;
    if (may_be_omitted && random_.percent(field.optional ? 35 : 4)) continue;
    auto value = field.of == kind::list ? list(field, depth) : element(field, field.of, depth);
    note_reference(value);
    if (!value.is_null()) made[field.name] = std::move(value);
  }
  return made;
}

void body_generator::note_reference(const json::value& value) {
  if (value.is_string())
    std::ranges::copy(from_.values_of_id(std::string(value.get_string())), std::back_inserter(related_));
}

const value_pool& body_generator::related() {
  const auto* const chosen = random_.element(related_);
  return chosen->any().numbers.all().empty() && chosen->any().texts.all().empty() ? *related_.back() : *chosen;
}

json::object body_generator::vary(json::object earlier, const schema::struct_type& type, int depth) {
  if (type.is_union() || type.fields().empty()) return message(type, depth);
  is_varying_ = true;
  for (const auto& member : earlier) note_reference(member.value());
  // Another ID would mostly make it an unrelated request.
  const auto* chosen = &random_.element(type.fields());
  if (chosen->of == kind::text) chosen = &random_.element(type.fields());
  const auto& field = *chosen;
  auto* const old = earlier.if_contains(field.name);
  auto* const elements = old == nullptr ? nullptr : old->if_array();
  const auto change = [&](json::value& value) {
    if (!value.is_object() || is_money(*field.structure)) return false;
    value = vary(value.get_object(), *field.structure, depth + 1);
    return true;
  };
  if (elements != nullptr && !elements->empty() && random_.percent(80)) {
    const auto index = random_.source().below(elements->size());
    const auto choice = random_.number(1, 100);
    if (choice <= 45) elements->push_back(json::value((*elements)[index]));
    if (choice > 85) elements->erase(elements->begin() + index);
    if (choice > 30 && choice <= 85 && !change((*elements)[index]))
      (*elements)[index] = element(element_of(field), field.element, depth);
  } else if (old == nullptr || !change(*old)) {
    auto fresh = message(type, depth);
    earlier.erase(field.name);
    if (auto* const value = fresh.if_contains(field.name)) earlier[field.name] = std::move(*value);
  }
  return earlier;
}

json::value body_generator::element(const schema::field& field, kind of, int depth) {
  if (auto example = example_of(field); !example.is_null() && !field.generated && random_.percent(12)) return example;
  if (field.instant) return json::string(to_rfc3339(instant(field)));
  if (of == kind::boolean) return random_.percent(50);
  if (schema::is_integer(of)) return number(field, of);
  if (schema::is_real(of)) return static_cast<double>(number(field, of)) + (random_.percent(30) ? 0.5 : 0);
  if (of == kind::text) return json::string(text(field));
  if (of == kind::data) return "AAAA";
  if (of == kind::enumeration) return json::string(random_.element(field.enumeration->values));
  if (is_money(*field.structure)) return money(field);
  return depth < body_depth_max ? json::value(message(*field.structure, depth + 1)) : json::value();
}

json::array body_generator::list(const schema::field& field, int depth) {
  if (auto example = example_of(field); example.is_array() && random_.percent(12)) return example.get_array();
  const auto min = field.bounds.min_length.value_or(0);
  const auto max = std::max(min, std::min(field.bounds.max_length.value_or(4), generated_length_max));
  const auto wanted = depth >= body_depth_max ? 0
                      : random_.percent(2)    ? max
                                              : random_.one_of({0U, 1U, 1U, 1U, 2U, 2U, 3U});
  const auto of_element = element_of(field);
  json::array made;
  while (made.size() < std::clamp(wanted, min, max)) {
    const bool repeats = !made.empty() && field.key.empty() && random_.percent(15);
    made.push_back(repeats ? json::value(made.back()) : element(of_element, field.element, depth));
  }
  return made;
}

json::object body_generator::money(const schema::field& field) {
  const auto& currencies = from_.seen.named("currency").texts.all();
  const auto currency = !currencies.empty() && random_.percent(97) ? recent_element(currencies, random_)
                                                                   : random_.one_of<std::string>({"EUR", "EUR", "USD"});
  return {{"minor", number(field, kind::int64, money_unit)}, {"currency", currency}};
}

std::string body_generator::text(const schema::field& field) {
  for (int attempt = 0; attempt < value_attempts_max; ++attempt)
    if (auto candidate = candidate_text(field); text_fits(field, candidate)) return candidate;
  return new_text(field);
}

std::string body_generator::candidate_text(const schema::field& field) {
  if (field.generated && random_.percent(85)) return field.name + "-" + std::to_string(random_.number(1, 999));
  if (auto id = from_.id_for(field); !id.empty() && random_.percent(field.refers.empty() ? 85 : 97)) return id;
  const auto choice = random_.number(1, 100);
  const auto* known = &from_.seen.named(field.name).texts.all();
  if (const auto& own = related().named(field.name).texts.all(); choice <= 30 && !own.empty()) known = &own;
  if (choice > 52) known = choice <= 66 ? &related().any().texts.all() : &from_.seen.any().texts.all();
  if (choice <= 76 && !known->empty()) return recent_element(*known, random_);
  if (random_.percent(12) && !from_.hints.texts.empty()) return element_of_set(from_.hints.texts, random_);
  if (random_.percent(5)) return from_.user;
  if (random_.percent(3)) return std::string(field.bounds.min_length.value_or(0), 'x');
  if (random_.percent(3))
    return std::string(std::min(field.bounds.max_length.value_or(1), 4 * generated_length_max), 'x');
  return new_text(field);
}

std::string body_generator::new_text(const schema::field& field) {
  const auto number = std::to_string(random_.one_of({1U, 1U, 1U, 2U, 2U, random_.number(3, 9)}));
  auto day = to_rfc3339(from_.now + std::chrono::days{random_.number(0, 3)}).substr(0, 10);
  const auto stem = stem_of(field.name);
  const bool is_date = stem.ends_with("date") || stem.ends_with("day");
  std::string plain = is_date ? day : from_.one_word && number == "1" ? common_word : field.name + "-" + number;
  if (plain.size() > field.bounds.max_length.value_or(plain.size())) plain = number;
  if (text_fits(field, plain)) return plain;
  if (const auto example = example_of(field); example.is_string() && random_.percent(50))
    return std::string(example.get_string());
  if (text_fits(field, day)) return day;
  for (std::size_t spread = 0; field.bounds.matches && spread < pattern_spread_max; ++spread)
    if (plain = text_for_pattern(field.bounds.matches->expression(), random_.source(), spread); text_fits(field, plain))
      return plain;
  const auto length = std::min(field.bounds.min_length.value_or(0), 4 * generated_length_max);
  if (plain.size() < length) plain.resize(length, plain.empty() ? 'a' : plain.back());
  return plain;
}

std::int64_t body_generator::number(const schema::field& field, kind of, std::int64_t unit) {
  const auto type_max = of == kind::int8                          ? 127
                        : of == kind::uint8                       ? 255
                        : of == kind::int16 || of == kind::uint16 ? 32'767
                                                                  : std::numeric_limits<std::int32_t>::max();
  const auto max = field.bounds.max.value_or(std::max<std::int64_t>(type_max, field.bounds.min.value_or(0)));
  const auto min = field.bounds.min.value_or(std::min<std::int64_t>(max, schema::is_unsigned(of) ? 0 : -1));
  for (int attempt = 0; attempt < value_attempts_max; ++attempt)
    if (const auto value = candidate_number(field, min, max, unit); min <= value && value <= max) return value;
  return std::clamp<std::int64_t>(1, min, max);
}

std::int64_t body_generator::candidate_number(const schema::field& field, std::int64_t min, std::int64_t max,
                                              std::int64_t unit) {
  const auto usable = [](std::int64_t value) { return std::clamp<std::int64_t>(value, -(1LL << 60), 1LL << 60); };
  const auto low = std::clamp<std::int64_t>(min, 1, 1LL << 50);
  const auto high = usable(field.bounds.max ? max : std::min(max, std::max(low, plain_number_max)));
  const auto nearby = [&](std::int64_t value) { return usable(value) + random_.one_of({0, 0, 0, 1, -1}); };
  // An order is accepted if its quantity is small and the stock is large, which independent values rarely are.
  const auto style = runtime::derive_seed(from_.style_seed, field.name) % 5;
  const auto small = [&] {
    return low > unit ? low * random_.number(1, 3) : unit * random_.one_of({1, 1, 2, 2, 3, 5, 10});
  };
  if (style <= 1 && random_.percent(is_varying_ ? 20 : 60)) return small();
  if (style == 2 && random_.percent(is_varying_ ? 20 : 60))
    return std::min(high, small() * random_.one_of({5, 10, 100}));
  const auto choice = random_.number(1, 100);
  const auto& own = related().any().numbers.all();
  const auto& known = choice <= 36 && !own.empty()  ? own
                      : choice <= 15 || choice > 46 ? from_.seen.any().numbers.all()
                                                    : from_.seen.named(field.name).numbers.all();
  if (choice <= 54 && !known.empty()) {
    const auto first = usable(random_.percent(25) ? std::ranges::max(known) : random_.element(known));
    const auto second = usable(recent_element(known, random_));
    return nearby(
        random_.one_of({first, first, first, first, first / 2, first / 2 + 1, first - second, first + second}));
  }
  const auto other = random_.number(1, 100);
  if (other <= 40) return small();
  if (other <= 52 && !from_.hints.numbers.empty()) return nearby(element_of_set(from_.hints.numbers, random_));
  if (other <= 60) return random_.percent(50) ? min : std::max<std::int64_t>(min, 0);
  if (other <= 68 || high <= low) return high;
  const double ratio = static_cast<double>(high) / static_cast<double>(low);
  return std::llround(static_cast<double>(low) * std::pow(ratio, random_.source().fraction()));
}

timestamp body_generator::instant(const schema::field& field) {
  const auto& named = from_.seen.named(field.name).instants.all();
  const auto& known = !named.empty() && random_.percent(60) ? named : from_.seen.any().instants.all();
  if (!known.empty() && random_.percent(50))
    return recent_element(known, random_) + random_.one_of<duration>({0s, 0s, 0s, 1s, -1s, 1h, 24h, -24h, 48h});
  const auto minute = from_.now - duration{from_.now.ns} % 1min;
  return minute + random_.one_of<duration>({-24h, 0s, 2min, 10min, 1h, 3h, 24h, 24h, 48h, 72h, 7 * 24h, 30 * 24h});
}

std::string body_generator::payload(const std::set<std::string>& fields) {
  schema::field any;
  const auto choice = random_.number(1, 100);
  if (choice <= 8 || (fields.empty() && choice <= 80)) return random_.percent(50) ? "" : "{}";
  const auto word = [&] {
    return !from_.hints.texts.empty() && random_.percent(60) ? element_of_set(from_.hints.texts, random_) : text(any);
  };
  if (choice <= 16 || fields.empty()) return word();
  json::object made;
  // Often all have one type, because a saga reads few of these fields, and needs the right type in each.
  const auto usual = random_.number(1, 10);
  for (const auto& name : fields) {
    if (random_.percent(10)) continue;
    any.name = name;
    const auto& known = from_.seen.named(name);
    auto type = random_.percent(60) ? usual : random_.number(1, 10);
    if (random_.percent(60)) type = !known.numbers.all().empty() ? 5 : !known.texts.all().empty() ? 8 : type;
    if (type <= 4) made[name] = random_.percent(75);
    if (type > 4 && type <= 7) made[name] = number(any, kind::int64);
    if (type > 7 && type <= 9) made[name] = word();
    if (type > 9) made[name] = random_.percent(60) ? json::value(money(any)) : json::array{json::string(text(any))};
  }
  return json::serialize(made);
}

}  // namespace bv::sim::explorer
