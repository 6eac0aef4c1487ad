#include "protocols/edge/door/guard.hpp"

#include <capnp/any.h>

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/schema/message.hpp"
#include "base/schema/wire_layout.hpp"
#include "protocols/edge/door/guard_parts.hpp"
#include "protocols/edge/door/owners.hpp"
#include "protocols/edge/door/sealed_node.hpp"
#include "protocols/edge/receipts/own_ids.hpp"
#include "protocols/edge/receipts/request_ids.hpp"
#include "protocols/edge/receipts/saga_end.hpp"
#include "protocols/edge/rights/open_views.hpp"
#include "protocols/edge/rights/public_images.hpp"
#include "runtime/shard_of.hpp"

namespace bv::edge {
namespace {

/// Whoever makes what was promised may fail, or be slow: the command is accepted all the same.
constexpr duration patience = std::chrono::seconds{1};

/// So often a command is judged anew because its entity has changed meanwhile.
constexpr unsigned judgements_max = 16;

constexpr shared_limit requests_limit{"requests", "overloaded",
                                      "requests in flight ([runtime] in_flight_per_shard_max)",
                                      runtime::limits{}.overloaded_retry_after_ms, true};

explanation explained(const ruling& made) {
  explanation told{made.said.map([](verdict) {})};
  if (made.by) told = {told.said, made.by->file + ":" + std::to_string(made.by->line), made.by->id};
  return told;
}

}  // namespace

guard::parts::parts(runtime::gateway& to, std::vector<const schema::aggregate_contract*> all, guard_options how)
    : contracts(std::move(all), how.placement),
      leader_of(std::move(how.leader_of)),
      sealed(sealing(how.with.through ? *how.with.through : to, contracts, how.with.keys, opened_for::clients)),
      callers(std::move(how.operators), how.now, how.with),
      now(how.now),
      with(how.with),
      members(std::move(how.members)),
      signals(std::move(how.signals)),
      tracing(how.tracer ? *how.tracer : disabled_tracer) {
  for (const auto* contract : contracts.all()) {
    auto& type = types.emplace_back(known_type{contract});
    for (const auto& command : contract->commands()) {
      auto& known =
          type.commands.emplace_back(known_command{&command, place_template(*contract, command, contracts.all())});
      for (const auto& field : command.parameters->fields())
        if (field.generated && !field.drawn) known.ids.push_back(&field);
    }
  }
  while (shards.size() < how.shard_count) shards.emplace_back(requests_limit, how.in_flight_per_shard_max, how.each);
}

result<void> guard::parts::count(const caller& who, bool command, const element* what) const {
  BV_TRY(callers.check_time(who));
  if (!with.limits) return {};
  auto taken = what ? with.limits->take(who, *what, what->asked && is_public_image(contracts, *what->asked))
                    : with.limits->take(who, command);
  if (!taken && with.audit &&
      with.limits->take("audited " + who.tenant() + " " + who.actor() + " " + throttle::party_at(who.address()), {1}))
    with.audit({who.tenant(),
                who.signature(),
                command ? "commands" : "reads",
                {},
                taken.error().code,
                who.wire(),
                who.address(),
                "logged once a minute"});
  return taken;
}

void guard::parts::audit(const caller& who, const element& what, const entity_key* entity, const error* refused) const {
  if (!with.audit) return;
  const bool kept_out =
      refused && (refused->kind == error_kind::forbidden || refused->kind == error_kind::unauthenticated);
  if (!kept_out && !is_privileged(who, what, entity)) return;
  const bool elsewhere = entity && entity->tenant() != who.tenant();
  with.audit({elsewhere && who.is().all_tenants ? entity->tenant() : who.tenant(), who.signature(), what.name(),
              entity ? entity->type_and_id() : "", refused ? std::string_view(refused->code) : "ok", who.wire(),
              who.address(), elsewhere ? entity->tenant() : ""});
}

result<verdict> guard::parts::let_in(const policy::question& asked) const {
  BV_TRY(count(asked.who, asked.what.changes(), &asked.what));
  auto said = weigh(rules().get(), asked).said;
  if (!said) audit(asked.who, asked.what, asked.entity, &said.error());
  return said;
}

/// What this node does not know is refused here: the shard's leader might know it.
result<guard::parts::admission> guard::parts::admit(const caller& who, const runtime::command_request& request) const {
  const auto name = request.entity.type();
  const auto type = std::ranges::find_if(types, [&](const auto& one) { return one.contract->name() == name; });
  if (type == types.end()) return failure(unknown_type(name));
  const known_command* command = nullptr;
  std::vector<std::string> texts;
  auto ids_fit = check_placement_key(request.entity.id(), contracts.placement());
  BV_TRY(schema::read_message(request.command, [&](capnp::MessageReader& message) {
    const auto root = message.getRoot<capnp::AnyStruct>();
    const auto& commands = type->contract->command_root();
    const auto ordinal = schema::read_discriminant(root.getDataSection(), commands);
    if (ordinal >= type->commands.size()) return;
    command = &type->commands[ordinal];
    for (const auto* id : command->ids)
      if (ids_fit)
        ids_fit = check_own_id(*id, schema::read_member_text(root, commands, ordinal, *id), contracts.placement());
    texts.reserve(command->made_at.fields().size());
    for (const auto* field : command->made_at.fields())
      texts.emplace_back(schema::read_member_text(root, commands, ordinal, *field));
  }));
  if (!command) return failure(schema::unknown_member("Command"));
  const auto what = element::command_of(*type->contract, *command->type);
  BV_ASSIGN(const auto said, let_in({who, what, &request.entity, request.command}));
  BV_TRY(std::move(ids_fit));
  return admission{what, said, command->made_at.fill(request.entity, texts)};
}

result<void> guard::parts::sign(const caller& who, const element& what, runtime::command_request& request) const {
  if (with.vets) BV_TRY(with.vets(who, request));
  request.from.principal = who.signature();
  request.from.source = who.source();
  request.from.roles = who.role_names();
  request.from.is_operator = who.is_operator() && what.command->sender != schema::sender::anybody;
  return {};
}

void guard::parts::judge(const policy::question& asked, const runtime::entity_view& seen,
                         std::function<void(explanation)> answer) {
  const auto by = rules();
  // A tombstone lacks the fields that a policy reads, and the events that the policy protects may still be stored.
  if (seen.deleted && !asked.what.changes() &&
      weigh(by.get(), {asked.who, asked.what, asked.entity, asked.input}).said == verdict::if_state_allows)
    return answer({failure(no_such_entity(*asked.entity))});
  const auto made = weigh(by.get(), {asked.who, asked.what, asked.entity, asked.input, seen.state});
  if (made.said != verdict::granted && asked.what.needs_membership() &&
      authorize(asked.who, asked.what, asked.entity) == verdict::if_his_own)
    return judge_member(asked, seen, explained(made), std::move(answer));
  if (made.said != verdict::if_his_own || seen.version == 0) return answer(explained(made));
  belongs_to(behind, contracts, *asked.entity, seen.state, asked.who, with,
             [self = shared_from_this(), who = asked.who, what = asked.what, entity = *asked.entity,
              answer = std::move(answer)](const result<bool>& owns) {
               if (!owns) return answer({failure(owns.error())});
               answer({*owns ? result<void>() : failure(not_yours(who, what.scope, entity.type_and_id()))});
             });
}

void guard::parts::view_judged(const caller& who, const element& what, std::optional<bytes> input,
                               runtime::view_request request, runtime::view_handler answer) {
  auto then = [self = shared_from_this(), who, what, input = std::move(input), entity = request.entity,
               answer = std::move(answer)](result<runtime::entity_view> seen) mutable {
    if (!seen) return answer(std::move(seen));
    const auto view = std::make_shared<runtime::entity_view>(*std::move(seen));
    self->judge({who, what, &entity, input}, *view, [answer = std::move(answer), view](const explanation& told) {
      told.said ? answer(std::move(*view)) : answer(failure(told.said.error()));
    });
  };
  behind.view(std::move(request), std::move(then));
}

/// The command is for the version that was judged, where another might be judged otherwise: what a policy has read may
/// change, and what is nobody's yet may become another's.
void guard::parts::ask_judged(const caller& who, runtime::command_request request, admission let_in,
                              unsigned judgements, runtime::receipt_handler answer) {
  if (judgements == judgements_max)
    return answer(failure({error_kind::overloaded,
                           "overloaded",
                           "the entity changes too quickly for policies to be evaluated; nothing was done",
                           {},
                           100}));
  view_judged(who, let_in.what, request.command, {.entity = request.entity, .deadline = request.deadline},
              [=, self = shared_from_this()](const result<runtime::entity_view>& seen) {
                if (!seen) return answer(failure(seen.error()));
                const bool any_version = seen->version > 0 && let_in.said == verdict::if_his_own;
                if (any_version || (request.expected_version && *request.expected_version <= seen->version))
                  return self->ask(request, let_in.made_at, answer);
                if (request.expected_version)
                  return answer(failure(error_kind::precondition_failed, "version_mismatch",
                                        "the current version is " + std::to_string(seen->version), "expectedVersion"));
                auto pinned = request;
                pinned.expected_version = seen->version;
                self->ask(std::move(pinned), let_in.made_at, [=](result<runtime::receipt> outcome) {
                  if (!outcome && outcome.error().code == "version_mismatch")
                    return self->ask_judged(who, request, let_in, judgements + 1, answer);
                  answer(std::move(outcome));
                });
              });
}

void guard::parts::ask(runtime::command_request request, place_template::place made_at,
                       runtime::receipt_handler answer) {
  const bool own_id = request.command_id.starts_with(runtime::own_id_prefix);
  if (made_at.location.empty() && !own_id) return behind.ask(std::move(request), std::move(answer));
  behind.ask(std::move(request), [self = shared_from_this(), own_id, place = std::move(made_at),
                                  answer = std::move(answer)](result<runtime::receipt> outcome) mutable {
    auto told = as_told(std::move(outcome), own_id);
    if (!told) return answer(std::move(told));
    told->location = std::move(place.location);
    if (!place.promised || !self->now) return answer(std::move(told));
    self->behind.view({.entity = *std::move(place.promised),
                       .deadline = self->now() + patience,
                       .at_least = 1,
                       .without_state = true},
                      [answer = std::move(answer), told = std::move(told)](
                          const result<runtime::entity_view>&) mutable { answer(std::move(told)); });
  });
}

void guard::parts::pass(const caller& who, runtime::command_request request, admission let_in,
                        runtime::receipt_handler answer) {
  if (!take_place(who, let_in.what, request.entity, answer)) return;
  if (let_in.what.is_signal()) return send_signal(who, let_in.what, request, std::move(answer));
  if (const auto vetted = sign(who, let_in.what, request); !vetted) return answer(failure(vetted.error()));
  if (is_checked_by_saga(who, let_in.what) || asks_for_response(let_in.what, request.command_id))
    return send_to_run(who, request, let_in, answer);
  if (let_in.what.of->for_members())
    return send_hiding_version(who, std::move(request), std::move(let_in), std::move(answer));
  send(who, std::move(request), std::move(let_in), std::move(answer));
}

void guard::parts::send(const caller& who, runtime::command_request request, admission let_in,
                        runtime::receipt_handler answer) {
  if (let_in.said == verdict::granted) return ask(std::move(request), std::move(let_in.made_at), std::move(answer));
  ask_judged(who, std::move(request), std::move(let_in), 0, std::move(answer));
}

void guard::parts::view(const caller& who, runtime::view_request request, runtime::view_handler answer) {
  const auto* const contract = contracts.find(request.entity.type());
  if (!contract) return answer(failure(unknown_type(request.entity.type())));
  const auto what = element::state_of(*contract);
  const auto said = let_in({who, what, &request.entity});
  if (!said) return answer(failure(said.error()));
  if (!take_place(who, what, request.entity, answer)) return;
  if (!request.without_state) answer = redacting(who, *contract, request.entity, std::move(answer));
  if (contract->deletable())
    answer = [respond = std::move(answer)](result<runtime::entity_view> seen) {
      if (seen && seen->deleted) seen->version = 0;  // which is how RPC clients recognize an absent entity
      respond(std::move(seen));
    };
  if (!authorize_withheld(who, *contract))
    answer = unless_withheld(*contract, request.entity, now ? now() : timestamp{}, std::move(answer));
  if (*said == verdict::granted) return behind.view(std::move(request), std::move(answer));
  view_judged(who, what, {}, std::move(request), std::move(answer));
}

guard::guard(runtime::gateway& behind, std::vector<const schema::aggregate_contract*> contracts, guard_options how)
    : parts_(std::make_shared<parts>(behind, std::move(contracts), std::move(how))) {}

const credentials& guard::callers() const { return parts_->callers; }
const contract_book& guard::contracts() const { return parts_->contracts; }
std::string guard::leader_of(const entity_key& entity) const {
  return parts_->leader_of ? parts_->leader_of(entity) : std::string();
}
runtime::tracer& guard::tracing() const { return parts_->tracing; }
const throttle* guard::limits() const { return parts_->with.limits.get(); }

result<verdict> guard::allows(const caller& who, const element& what, const entity_key* entity,
                              std::optional<bytes_view> input) const {
  BV_TRY(callers().check_time(who));
  return parts_->weigh(parts_->rules().get(), {who, what, entity, input}).said;
}

result<void> guard::count(const caller& who, bool command) const { return parts_->count(who, command); }

void guard::audit(const caller& who, const element& what, const entity_key* entity, const error* refused) const {
  parts_->audit(who, what, entity, refused);
}

void guard::ask(const caller& who, runtime::command_request request, runtime::receipt_handler answer) const {
  auto let_in = parts_->admit(who, request);
  if (!let_in) return answer(failure(let_in.error()));
  parts_->pass(who, std::move(request), *std::move(let_in), std::move(answer));
}

void guard::ask_and_wait(const caller& who, runtime::command_request request, duration at_most,
                         std::function<void(result<ending>)> answer) const {
  auto let_in = parts_->admit(who, request);
  if (!let_in) return answer(failure(let_in.error()));
  // Each of these handlers is called once, and moves what it holds into the next.
  auto then = [p = parts_, who, saga = parts_->now ? std::move(let_in->made_at.saga) : std::nullopt,
               shown = let_in->made_at.promised.value_or(request.entity),
               until = parts_->now ? parts_->now() + at_most : timestamp{},
               answer = std::move(answer)](result<runtime::receipt> told) mutable {
    if (!told) return answer(failure(told.error()));
    if (!saga) return answer(ending{*std::move(told)});
    auto& room = p->shards[runtime::shard_of(*saga, p->shards.size()).value];
    const auto taken = room.take(who);
    if (!taken) return answer(ending{*std::move(told)});
    auto show = [p, who, &room, place = *taken, shown = std::move(shown), receipt = *std::move(told),
                 answer = std::move(answer)](bool ended) mutable {
      room.give_back(place);
      if (!ended) return answer(ending{std::move(receipt)});
      auto respond = [p, contract = p->contracts.find(shown.type()), receipt = std::move(receipt),
                      answer = std::move(answer)](result<runtime::entity_view> seen) mutable {
        if (!seen || seen->version == 0) return answer(ending{std::move(receipt)});
        answer(ending{std::move(receipt), contract, *std::move(seen)});
      };
      p->view(who, {.entity = std::move(shown)}, std::move(respond));
    };
    when_saga_ends(p->behind, {.entity = *std::move(saga), .deadline = until}, std::move(show));
  };
  parts_->pass(who, std::move(request), *std::move(let_in), std::move(then));
}

void guard::view(const caller& who, runtime::view_request request, runtime::view_handler answer) const {
  parts_->view(who, std::move(request), std::move(answer));
}

result<void> guard::allow(const caller& who, const element& what, std::optional<bytes_view> input) const {
  BV_TRY(parts_->let_in({who, what, nullptr, input}));
  audit(who, what, nullptr, nullptr);
  return {};
}

void guard::allow(const caller& who, const element& what, const entity_key& entity,
                  std::function<void(result<void>)> answer) const {
  const auto said = parts_->let_in({who, what, &entity});
  if (!said) return answer(failure(said.error()));
  if (*said == verdict::granted) {
    audit(who, what, &entity, nullptr);
    return answer({});
  }
  if (!parts_->take_place(who, what, entity, answer)) return;
  // What is nobody's yet may become another's, while he listens.
  const bool by_owner = authorize(who, what, &entity) != verdict::granted;
  parts_->view_judged(who, what, {}, {.entity = entity},
                      [entity, by_owner, answer](const result<runtime::entity_view>& seen) {
                        if (!seen) return answer(failure(seen.error()));
                        seen->version > 0 || !by_owner ? answer({}) : answer(failure(no_such_entity(entity)));
                      });
}

result<element> guard::prepare(const caller& who, runtime::command_request& request) const {
  BV_ASSIGN(const auto let_in, parts_->admit(who, request));
  if (is_checked_by_saga(who, let_in.what))
    return failure(error_kind::forbidden, "forbidden",
                   "only operators can try a saga's '" + let_in.what.command->name + "' without sending it");
  BV_TRY(parts_->sign(who, let_in.what, request));
  return let_in.what;
}

void guard::judge(const caller& who, const element& what, const entity_key& entity, std::optional<bytes_view> input,
                  const runtime::entity_view& seen, std::function<void(result<void>)> answer) const {
  parts_->judge({who, what, &entity, input}, seen, [answer](const explanation& told) { answer(told.said); });
}

void guard::explain(const caller& who, const element& what, std::optional<entity_key> entity,
                    std::optional<bytes> input, std::function<void(explanation)> answer) const {
  const auto by = parts_->rules();
  const auto first = parts_->weigh(by.get(), {who, what, entity ? &*entity : nullptr, input});
  if (!first.said || *first.said == verdict::granted || !entity) return answer(explained(first));
  parts_->behind.view({.entity = *entity}, [=, p = parts_](const result<runtime::entity_view>& seen) {
    seen ? p->judge({who, what, &*entity, input}, *seen, answer) : answer({failure(seen.error())});
  });
}

}  // namespace bv::edge
