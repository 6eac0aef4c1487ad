#include "runtime/region/control/lost_revocations.hpp"

#include <algorithm>
#include <array>
#include <string_view>

#include "base/schema/json/json.hpp"
#include "base/text/shell_word.hpp"

namespace bv::runtime::region {
namespace {

struct revoking_event {
  std::string_view type, event;
  std::string_view command = {};  ///< empty if `bv ask` cannot repeat it
  bool is_final = false;
  std::string_view arguments = {};  ///< as JSON; empty: the event's fields
};

/// Its one entity exists in every history.
constexpr std::string_view issuer_type = "bv_issuer";

/// By name, because the runtime does not depend on the domains. Keep it in line with access::revocations.
constexpr auto revoking_events = std::to_array<revoking_event>({
    {issuer_type, "keyDestroyed", "destroyKey", true},
    {issuer_type, "keysDropped"},
    {"bv_person", "erased", "erase", true},
    {"bv_person", "sessionsEnded", "endSessions", true},
    {"bv_person", "suspended", "suspend"},
    {"bv_person", "rolesSet", "setRoles"},
    {"bv_person", "consentWithdrawn", "withdrawConsent"},
    {"bv_person", "passwordSet"},
    {"bv_person", "passkeyRemoved"},
    {"bv_person", "codesSet"},
    {"bv_apikey", "revoked", "revoke", true},
    {"bv_grant", "ended", "revoke", true, R"({"reason":"ended in the former primary region"})"},
    {"bv_client", "registered"},
    {"bv_client", "removed", "remove"},
    {"bv_device", "tokenRevoked", "revokeToken", true},
    {"bv_device", "disabled", "disable"},
    {"bv_device", "moved"},
    {"bv_device", "removed", "remove", false, "{}"},
    {"bv_device_group", "keySet"},
    {"bv_device_group", "keyRevoked", "revokeKey"},
    {"bv_device_group", "authoritySet"},
    {"bv_device_group", "removed", "remove"},
});

const revoking_event* find_revoking_event(std::string_view type, std::string_view event) {
  for (const auto& known : revoking_events)
    if (known.type == type && known.event == event) return &known;
  return nullptr;
}

result<bytes> encode_revocation(const schema::aggregate_contract& contract, const schema::command_type& command,
                                std::string_view arguments) {
  schema::message_draft draft(contract, command);
  draft.set_body(arguments);
  return draft.finish();
}

}  // namespace

lost_revocations::outcome lost_revocations::add(const schema::aggregate_contract& contract, const entity_key& entity,
                                                const storage::record_view& record,
                                                std::span<const storage::event_view> events) {
  outcome found;
  if (!contract.deletable() && std::ranges::count(revoking_events, entity.type(), &revoking_event::type) == 0)
    return found;
  if (record.version == events.size() && entity.type() != issuer_type) lost_entities_.emplace(record.entity);
  if (lost_entities_.contains(record.entity)) return found;
  for (const auto& event : events) {
    const auto* const type = contract.find_event(event.ordinal);
    if (!type) continue;
    const auto* const known = find_revoking_event(entity.type(), type->name);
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
