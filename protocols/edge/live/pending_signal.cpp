#include "protocols/edge/live/pending_signal.hpp"

#include <string>
#include <utility>

#include "base/schema/cluster/outbox.hpp"
#include "base/schema/json/json.hpp"
#include "base/signature.hpp"

namespace bv::edge {

std::optional<ephemeral_message> pending_signal(const contract_book& contracts, bytes_view message,
                                                const event_opener& open) {
  runtime::outbox::import_record record;
  if (!decode(message, record) || record.events.size() != 1) return std::nullopt;
  auto entity = entity_key::parse(record.entity);
  const auto* const contract = entity ? contracts.find(entity->type()) : nullptr;
  const auto* const event = contract ? contract->find_event(record.events.front().ordinal) : nullptr;
  if (!event || !contract->withheld_scopes().empty()) return std::nullopt;
  const auto payload = open(contract->event_root(), record.events.front().payload);
  if (!payload) return std::nullopt;

  std::string json;
  schema::append_json_string(json += R"({"entity":)", entity->type_and_id());
  schema::append_json_string(json += R"(,"from":)", signature::of(record.principal).principal);
  schema::append_json_string(json += R"(,"name":"bv_pending","data":{"type":)", event->type);
  json += R"(,"data":)";
  if (!schema::append_member_json(json, contract->event_root(), event->ordinal, *payload,
                                  schema::instants::milliseconds))
    return std::nullopt;
  json += R"(},"expiresInMs":0})";
  return ephemeral_message{*std::move(entity), std::move(json), true};
}

}  // namespace bv::edge
