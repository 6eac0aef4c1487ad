#include "protocols/edge/intake.hpp"

#include <utility>

#include "base/ean13.hpp"
#include "base/entity_key.hpp"
#include "base/hash.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/edge/principal.hpp"

namespace bv::edge {
namespace {

/// Hexadecimal digits: 64 keys for each shard of the largest cluster.
constexpr std::size_t generated_key_size = 4;

}  // namespace

naming naming_of(std::string_view command_id, std::string_view type, std::string_view principal, placement_keys keys) {
  return {[=](std::string_view field) { return made_id(command_id, type, field); },
          [=](std::string_view own) { return own_command_id(principal, own); }, keys == placement_keys::generated};
}

naming naming_of_client(std::function<std::string(std::string_view field)> make_id) {
  return {std::move(make_id), [](std::string_view own) { return std::string(runtime::own_id_prefix).append(own); }};
}

result<schema::made_ids> take_in(schema::message_draft& said, const schema::aggregate_contract& contract,
                                 const schema::command_type& command, const naming& how,
                                 runtime::command_request& request) {
  // The IDs of 0.3.0 do not depend on the entity. They stay the default, so that a retry after an upgrade matches.
  auto made = schema::make_ids(command, [&](std::string_view field) {
    return how.adds_placement_keys ? how.make_id(std::string(request.entity.id()).append("/").append(field))
                                   : how.make_id(field);
  });
  for (auto& [name, id] : made)
    if (how.adds_placement_keys && command.parameters->find(name)->placed)
      id = with_placement_key(id, id.substr(0, generated_key_size));
  schema::fill_in(said, made);
  BV_ASSIGN(request.command, said.finish());
  BV_ASSIGN(const auto own, schema::take_own_id(made, contract, command, request.command));
  if (!own.empty()) request.command_id = how.own_id(own);
  return made;
}

std::string new_entity_id(schema::entity_source source, std::string_view prefix, const naming& how) {
  if (source == schema::entity_source::generated) return std::string(prefix) + how.make_id("id");
  return source == schema::entity_source::ean13 ? ean13_for(hash64(how.make_id("id"))) : std::string();
}

result<taken_command> take_in(named_command said, const contract_book& contracts, std::string_view principal) {
  BV_ASSIGN(const auto entity, contracts.entity(said.entity, said.tenant));
  const auto& contract = *contracts.find(entity.type());
  const auto* const command = contract.find_command(said.command);
  if (!command || command->internal)
    return failure(error_kind::not_found, "unknown_command",
                   contract.name() + " has no public command '" + std::string(said.command) + "'", "command");
  taken_command taken{&contract, entity, {.entity = entity, .command_id = said.command_id}, {}};
  schema::message_draft draft(contract, *command);
  if (said.body) draft.set_body(*said.body);
  BV_ASSIGN(taken.made,
            take_in(draft, contract, *command,
                    naming_of(said.command_id, contract.name(), principal, contracts.placement()), taken.request));
  return taken;
}

}  // namespace bv::edge
