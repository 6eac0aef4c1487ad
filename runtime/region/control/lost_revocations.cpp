#include "runtime/region/control/lost_revocations.hpp"

#include <algorithm>
#include <string_view>

#include "base/schema/json/json.hpp"
#include "base/text/shell_word.hpp"

namespace bv::runtime::region {
namespace {

const revoking_event* find_revoking_event(const failover_rules& failover, std::string_view event) {
  const auto found = std::ranges::find(failover.revocations, event, &revoking_event::event);
  return found == failover.revocations.end() ? nullptr : &*found;
}

result<bytes> encode_revocation(const schema::aggregate_contract& contract, const schema::command_type& command,
                                std::string_view arguments) {
  schema::message_draft draft(contract, command);
  draft.set_body(arguments);
  return draft.finish();
}

}  // namespace

lost_revocations::outcome lost_revocations::add(const aggregate_type& aggregate, const entity_key& entity,
                                                const storage::record_view& record,
                                                std::span<const storage::event_view> events) {
  const auto& contract = aggregate.contract();
  const auto failover = aggregate.failover();
  outcome found;
  if (!contract.deletable() && failover.revocations.empty()) return found;
  if (record.version == events.size() && !failover.always_exists) lost_entities_.emplace(record.entity);
  if (lost_entities_.contains(record.entity)) return found;
  for (const auto& event : events) {
    const auto* const type = contract.find_event(event.ordinal);
    if (!type) continue;
    const auto* const known = find_revoking_event(failover, type->name);
    if (!known && !type->deletes) continue;
    auto line = entity.text() + " " + type->name;
    const auto* const command = known ? contract.find_command(known->command) : nullptr;
    std::string arguments(known ? known->arguments : "");
    if (command && (!arguments.empty() ||
                    schema::append_member_json(arguments, contract.event_root(), event.ordinal, event.payload))) {
      if (auto encoded = encode_revocation(contract, *command, arguments); encoded && known->is_final) {
        records_.push_back({.entity = entity.text(),
                            .events = {{command_ordinal, *std::move(encoded)}},
                            .at = record.at,
                            .principal = std::string(record.principal)});
        found.repeated = true;
        continue;
      }
      line.append(": bv ask --tenant ").append(entity.tenant()).append(" ").append(shell_word(entity.type_and_id()));
      line.append(" ").append(command->name).append(" ").append(shell_word(arguments));
    }
    // The new primary makes the decisions of timers and sagas itself.
    if (!record.principal.empty()) found.to_repeat.push_back(std::move(line));
  }
  return found;
}

}  // namespace bv::runtime::region
