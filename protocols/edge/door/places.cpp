#include "protocols/edge/door/places.hpp"

#include <algorithm>

#include "base/schema/sagas/saga.hpp"
#include "base/text/percent.hpp"

namespace bv::edge {
namespace {

/// Whether `location` is the state of an entity of this type, and a field of the command names that entity.
bool names_other_entity(std::string_view location, const schema::aggregate_contract& type) {
  const auto name = location.rfind("/{");
  if (name == location.npos || location.find('}', name) != location.size() - 1 || location.ends_with("/{id}"))
    return false;
  const auto path = std::string(location.substr(0, name)) + "/{id}";
  return path == "/api/actors/" + type.name() + "/{id}" ||
         std::ranges::any_of(type.state_routes(), [&](const auto& one) { return one.path == path; });
}

}  // namespace

place_template::place_template(const schema::aggregate_contract& asked, const schema::command_type& command,
                               const std::vector<const schema::aggregate_contract*>& contracts) {
  const auto* const found = schema::located_route(command);
  if (!found) return;
  location_ = parse(found->location, command);
  saga_ = parse(found->saga, command);
  shown_ = schema::shown_at(*found, asked, contracts);
  if (!saga_.empty() && names_other_entity(found->location, asked)) shown_ = &asked;
}

std::vector<place_template::part> place_template::parse(std::string_view text, const schema::command_type& command) {
  std::vector<part> parts;
  while (!text.empty()) {
    const auto open = std::min(text.find('{'), text.size()), close = std::min(text.find('}'), text.size());
    auto& made = parts.emplace_back(part{.before = std::string(text.substr(0, open))});
    if (open == text.size()) break;
    made.has_value = true;
    const auto name = text.substr(open + 1, close - open - 1);
    if (const auto* field = name == "id" ? nullptr : command.parameters->find(name)) {
      made.field = static_cast<int>(fields_.size());
      fields_.push_back(field);
    }
    text.remove_prefix(std::min(close + 1, text.size()));
  }
  return parts;
}

place_template::place place_template::fill(const entity_key& asked, const std::vector<std::string>& texts) const {
  const auto value_of = [&](const part& one) {
    return one.field < 0 ? asked.id() : std::string_view(texts[static_cast<std::size_t>(one.field)]);
  };
  const auto key_of = [&](const schema::aggregate_contract& type, std::string_view id) {
    auto key = entity_key::make(asked.tenant(), type.name(), id);
    return key ? std::optional(*std::move(key)) : std::nullopt;
  };
  constexpr std::size_t usual_size_bytes = 63;
  place made;
  if (!location_.empty()) made.location.reserve(usual_size_bytes);
  std::string_view last;
  for (const auto& one : location_) {
    made.location += one.before;
    if (one.has_value) append_percent_encoded(made.location, last = value_of(one));
  }
  if (shown_) made.promised = key_of(*shown_, last);
  std::string saga;
  for (const auto& one : saga_) saga.append(one.before).append(one.has_value ? value_of(one) : "");
  if (!saga.empty()) made.saga = key_of(sagas::run::contract::reflection(), saga);
  return made;
}

}  // namespace bv::edge
