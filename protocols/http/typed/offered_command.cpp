#include "protocols/http/typed/offered_command.hpp"

#include <algorithm>
#include <utility>

#include "base/schema/foreign/routes.hpp"
#include "base/schema/wire_layout.hpp"
#include "protocols/edge/intake.hpp"
#include "protocols/http/identity.hpp"
#include "protocols/http/negotiation.hpp"
#include "protocols/http/typed/reading.hpp"

namespace bv::http {

offered_command::offered_command(const schema::aggregate_contract& contract, const schema::command_type& type,
                                 const std::vector<const schema::aggregate_contract*>& contracts)
    : of(contract), command(type), made_at_(contract, type, contracts) {}

result<offered_command::outcome> offered_command::prepare(const edge::caller& who, const wish& said,
                                                          edge::placement_keys keys,
                                                          runtime::command_request& request) const {
  std::string command_id;
  if (said.key) {
    BV_ASSIGN(command_id, command_id_for(*said.key, who.principal(), "idempotencyKey"));
  }
  const auto names = edge::naming_of(command_id, of.name(), who.principal(), keys);
  const auto* const route = schema::route_without_id(command.routes);
  const auto id =
      said.id.empty() && route ? edge::new_entity_id(route->entity, route->prefix, names) : std::string(said.id);
  BV_ASSIGN(request.entity, entity_meant(of, command.routes, who, id));
  request.command_id = command_id;
  schema::message_draft draft(of, command);
  if (said.body) draft.set_body(*said.body);
  BV_ASSIGN(auto made, edge::take_in(draft, of, command, names, request));
  outcome known{request.entity, std::move(made)};
  if (!schema::located_route(command)) return known;
  std::vector<std::string> texts;
  BV_TRY(schema::read_message(request.command, [&](capnp::MessageReader& message) {
    for (const auto* field : made_at_.fields())
      texts.emplace_back(
          schema::read_member_text(message.getRoot<capnp::AnyStruct>(), of.command_root(), command.ordinal, *field));
  }));
  known.promised = made_at_.fill(request.entity, texts).promised;
  return known;
}

void offered_command::send(const edge::door& in, const edge::caller& who, const runtime::caller& traced_by,
                           const wish& said, std::function<void(result<outcome>)> answer) const {
  runtime::command_request request{
      .from = traced_by, .deadline = said.deadline, .expected_version = said.expected_version};
  auto known = prepare(who, said, in.contracts().placement(), request);
  if (!known) return answer(std::move(known));
  auto tell = [known = *std::move(known), answer = std::move(answer)](result<edge::ending> ended) mutable {
    if (!ended) return answer(failure(std::move(ended).error()));
    known.told = std::move(ended->told);
    known.finished = ended->of != nullptr;
    answer(std::move(known));
  };
  if (said.wait_s > 0)
    return in.entities().ask_and_wait(who, std::move(request),
                                      std::chrono::seconds(std::min<std::uint64_t>(said.wait_s, wait_s_max)),
                                      std::move(tell));
  in.entities().ask(who, std::move(request), [tell = std::move(tell)](result<runtime::receipt> told) mutable {
    tell(std::move(told).map([](runtime::receipt it) { return edge::ending{std::move(it)}; }));
  });
}

}  // namespace bv::http
