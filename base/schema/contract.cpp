#include "base/schema/contract.hpp"

#include <algorithm>

namespace bv::schema {

const command_type* aggregate_contract::find_command(std::string_view name) const {
  for (const auto& one : of_.commands)
    if (one.name == name) return &one;
  return nullptr;
}

const event_type* aggregate_contract::find_event(std::uint16_t ordinal) const {
  return ordinal < of_.events.size() ? &of_.events[ordinal] : nullptr;
}

const route* located_route(const command_type& command) {
  const auto found = std::ranges::find_if(command.routes, [](const route& one) { return !one.location.empty(); });
  return found == command.routes.end() ? nullptr : &*found;
}

const aggregate_contract* shown_at(const route& of, const aggregate_contract& asked,
                                   std::span<const aggregate_contract* const> contracts) {
  const auto& location = of.location;
  const auto name = location.rfind("/{");
  if (name == location.npos || location.find('}', name) != location.size() - 1) return nullptr;
  const auto path = location.substr(0, name) + "/{id}";
  for (const auto* contract : contracts) {
    if (contract == &asked) continue;
    if (!of.saga.empty() && path == "/api/actors/" + contract->name() + "/{id}") return contract;
    for (const auto& one : contract->state_routes())
      if (one.path == path) return contract;
  }
  return nullptr;
}

}  // namespace bv::schema
