#include "sim/explore/workload/value_pool.hpp"

#include <cctype>

namespace bv::sim::explorer {

std::string stem_of(std::string_view name) {
  if (name.size() > 2 && name.ends_with('s')) name.remove_suffix(1);
  if (name.size() > 2 && name.ends_with("Id")) name.remove_suffix(2);
  std::string stem;
  for (const char character : name)
    if (character != '_') stem += static_cast<char>(std::tolower(static_cast<unsigned char>(character)));
  return stem;
}

bool is_money(const schema::struct_type& type) {
  return type.fields().size() == 2 && type.find("minor") != nullptr && type.find("currency") != nullptr;
}

void value_pool::add(const boost::json::value& message, const schema::struct_type& type) {
  if (!message.is_object()) return;
  for (const auto& field : type.fields())
    if (const auto* const value = message.get_object().if_contains(field.name)) add_value(*value, field);
}

void value_pool::add_value(const boost::json::value& value, const schema::field& field) {
  const auto keep = [&](auto list, const auto& item, std::string_view name) {
    (by_stem_[stem_of(name)].*list).add(item);
    (any_.*list).add(item);
  };
  if (const auto* const elements = value.if_array()) {
    for (const auto& element : *elements) add_value(element, field);
  } else if (const auto* const object = value.if_object(); object != nullptr && field.structure != nullptr) {
    if (!is_money(*field.structure)) return add(value, *field.structure);
    if (const auto* const minor = object->if_contains("minor")) add_value(*minor, field);
    if (const auto* const currency = object->if_contains("currency"); currency != nullptr && *currency != "")
      by_stem_["currency"].texts.add(std::string(currency->as_string()));
  } else if (value.is_int64()) {
    if (value != 0) keep(&seen_values::numbers, value.get_int64(), field.name);
  } else if (const auto* const text = value.if_string(); text != nullptr && !text->empty()) {
    if (!field.instant && field.enumeration == nullptr)
      return keep(&seen_values::texts, std::string(*text), field.name);
    if (const auto instant = parse_rfc3339(std::string(*text))) keep(&seen_values::instants, *instant, field.name);
  }
}

const seen_values& value_pool::named(std::string_view field) const {
  static const seen_values none;
  const auto found = by_stem_.find(stem_of(field));
  return found == by_stem_.end() ? none : found->second;
}

}  // namespace bv::sim::explorer
