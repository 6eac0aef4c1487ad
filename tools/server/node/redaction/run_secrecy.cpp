#include "tools/server/node/redaction/run_secrecy.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <variant>

namespace bv::tools {
namespace {

/// The version of the definition that describes the event's input. 0, the newest, if the event has no input.
std::uint32_t input_version_of(bytes_view encoded) {
  sagas::run::event event;
  if (encoded.empty() || !decode(encoded, event)) return 0;
  if (const auto* const started = std::get_if<sagas::run::started>(&event)) return started->version;
  if (const auto* const restarted = std::get_if<sagas::run::restarted>(&event)) return restarted->start.version;
  const auto* const continued = std::get_if<sagas::run::continued>(&event);
  return continued ? continued->version : 0;
}

}  // namespace

edge::run_secrecy_lookup make_run_secrecy_lookup(const std::vector<domain>& domains, const sagas::definitions& known) {
  using enum edge::run_secrecy;
  const auto has_secrets = [](const auto& aggregate) {
    const auto& contract = aggregate->contract();
    const auto restrictions = contract.state().restrictions() | contract.event_root().restrictions();
    return (restrictions & schema::restriction::secret) != 0;
  };
  std::map<std::string, edge::run_secrecy> by_name;
  for (const auto& each : domains) {
    const auto least = std::ranges::any_of(each.aggregates, has_secrets) ? binary_data : none;
    for (const auto& saga : each.definitions) {
      const bool has_restricted_input = saga.input_type && schema::needs_redaction(saga.input_type(), {}, false);
      by_name[saga.name] = std::max(by_name[saga.name], has_restricted_input ? all_data : least);
    }
  }
  return [&known, by_name = std::move(by_name)](std::string_view run_id, bytes_view event) {
    const auto* const newest = known.find_by_run_id(run_id);
    if (!newest || !known.find(newest->name, input_version_of(event))) return all_data;
    const auto found = by_name.find(newest->name);
    return found == by_name.end() ? binary_data : found->second;  // dead letters belong to no domain
  };
}

}  // namespace bv::tools
