#include "protocols/edge/door/guard.hpp"

#include <capnp/any.h>

#include <algorithm>
#include <chrono>
#include <deque>
#include <utility>

#include "actors/runtime/shard_of.hpp"
#include "protocols/edge/door/bulkhead.hpp"
#include "protocols/edge/door/owners.hpp"
#include "protocols/edge/door/places.hpp"
#include "protocols/schema/message.hpp"
#include "protocols/schema/wire_layout.hpp"

namespace bv::edge {
namespace {

/// Whoever makes what was promised may fail, or be slow: the command is accepted all the same.
constexpr duration patience = std::chrono::seconds{1};

/// A client may call what he makes as any entity. `~` is the platform's, for what belongs to something: a
/// payment's refund, a settlement's fee.
result<void> check_own_id(const schema::field& of, std::string_view id) {
  if (id.empty()) return {};  // whether it may be, the contract says
  if (id.find('~') == id.npos && entity_key::make(entity_key::default_tenant, "id", id)) return {};
  return failure(error_kind::invalid, "bad_id", "an id takes 1 to 128 letters, digits and . _ : - @ + | ' & = #",
                 of.name);
}

/// Under an own id the runtime remembers the command that has made something.
result<runtime::receipt> as_told(result<runtime::receipt> told, bool own_id) {
  if (told || !own_id || told.error().code != "command_id_reused") return told;
  return failure(error_kind::conflict, "id_taken",
                 "there is something else of this id already; take another, or leave it out");
}

}  // namespace

struct guard::parts : std::enable_shared_from_this<parts> {
  struct known_command {
    const schema::command_type* type;
    place_template made_at;
    std::vector<const schema::field*> ids = {};  ///< that clients may bring
  };

  struct known_type {
    const schema::aggregate_contract* contract;
    std::vector<known_command> commands = {};  ///< by ordinal
  };

  struct admission {
    element what;
    verdict said;
    place_template::place made_at;
  };

  parts(runtime::gateway& to, std::vector<const schema::aggregate_contract*> all, guard_options how);

  runtime::gateway& behind;
  const contract_book contracts;
  const credentials callers;
  const time_source now;
  std::vector<known_type> types;
  std::deque<bulkhead> shards;

  [[nodiscard]] result<verdict> allows(const caller& who, const element& what, const entity_key* entity) const {
    BV_TRY(callers.check_time(who));
    return authorize(who, what, entity);
  }
  [[nodiscard]] result<admission> admit(const caller& who, const runtime::command_request& request) const;
  /// Answers with the entity if it is his, or has no events yet.
  void view_own(const caller& who, const element& what, runtime::view_request request, runtime::view_handler answer);
  void ask_own(const caller& who, runtime::command_request request, admission let_in, runtime::receipt_handler answer);
  void ask(runtime::command_request request, place_template::place made_at, runtime::receipt_handler answer);

  /// Takes a place in the entity's shard until `answer` is called. If there is none, it is called now, and the result is false.
  template <class T>
  bool take_place(const caller& who, const entity_key& entity, std::function<void(result<T>)>& answer) {
    auto& room = shards[runtime::shard_of(entity, shards.size()).value];
    const auto taken = room.take(who);
    if (!taken) {
      answer(failure(taken.error()));
      return false;
    }
    answer = [kept = shared_from_this(), &room, place = *taken, answer = std::move(answer)](result<T> outcome) {
      room.give_back(place);
      answer(std::move(outcome));
    };
    return true;
  }
};

guard::parts::parts(runtime::gateway& to, std::vector<const schema::aggregate_contract*> all, guard_options how)
    : behind(to), contracts(std::move(all)), callers(std::move(how.operators), how.now), now(how.now) {
  for (const auto* contract : contracts.all()) {
    auto& type = types.emplace_back(known_type{contract});
    for (const auto& command : contract->commands()) {
      auto& known =
          type.commands.emplace_back(known_command{&command, place_template(*contract, command, contracts.all())});
      for (const auto& field : command.parameters->fields())
        if (field.generated && !field.drawn) known.ids.push_back(&field);
    }
  }
  while (shards.size() < how.shard_count) shards.emplace_back(how.in_flight_per_shard_max, how.each);
}

/// What this node does not know is refused here: the shard's leader might know it.
result<guard::parts::admission> guard::parts::admit(const caller& who, const runtime::command_request& request) const {
  const auto name = request.entity.type();
  const auto type = std::ranges::find_if(types, [&](const auto& one) { return one.contract->name() == name; });
  if (type == types.end()) return failure(unknown_type(name));
  const known_command* command = nullptr;
  std::vector<std::string> texts;
  result<void> ids_fit;
  BV_TRY(schema::read_message(request.command, [&](capnp::MessageReader& message) {
    const auto root = message.getRoot<capnp::AnyStruct>();
    const auto& members = type->contract->command_root();
    const auto ordinal = schema::read_discriminant(root.getDataSection(), members);
    if (ordinal >= type->commands.size()) return;
    command = &type->commands[ordinal];
    for (const auto* id : command->ids)
      if (ids_fit) ids_fit = check_own_id(*id, schema::read_member_text(root, members, ordinal, *id));
    for (const auto* field : command->made_at.fields())
      texts.emplace_back(schema::read_member_text(root, members, ordinal, *field));
  }));
  if (!command) return failure(schema::unknown_member("Command"));
  const auto what = element::command_of(*type->contract, *command->type);
  BV_ASSIGN(const auto said, allows(who, what, &request.entity));
  BV_TRY(std::move(ids_fit));
  return admission{what, said, command->made_at.fill(request.entity, texts)};
}

void guard::parts::view_own(const caller& who, const element& what, runtime::view_request request,
                            runtime::view_handler answer) {
  auto judge = [self = shared_from_this(), who, scope = std::string(what.scope), entity = request.entity,
                answer = std::move(answer)](result<runtime::entity_view> seen) {
    if (!seen || seen->version == 0) return answer(std::move(seen));
    belongs_to(self->behind, self->contracts, entity, seen->state, who.principal(),
               [self, who, scope, entity, answer, seen](const result<bool>& his) {
                 if (!his) return answer(failure(his.error()));
                 *his ? answer(seen) : answer(failure(not_yours(who, scope, entity.type_and_id())));
               });
  };
  behind.view(std::move(request), std::move(judge));
}

/// What is nobody's yet, anybody may make. If another is quicker, the command must not land in what is his.
void guard::parts::ask_own(const caller& who, runtime::command_request request, admission let_in,
                           runtime::receipt_handler answer) {
  view_own(who, let_in.what, {.entity = request.entity, .deadline = request.deadline},
           [=, self = shared_from_this()](const result<runtime::entity_view>& seen) {
             if (!seen) return answer(failure(seen.error()));
             if (seen->version > 0 || request.expected_version == 0u) return self->ask(request, let_in.made_at, answer);
             if (request.expected_version)
               return answer(failure(error_kind::precondition_failed, "version_mismatch", "the current version is 0",
                                     "expectedVersion"));
             auto first = request;
             first.expected_version = 0;
             self->ask(std::move(first), let_in.made_at, [=](result<runtime::receipt> outcome) {
               // Once: from here on it has events.
               if (!outcome && outcome.error().code == "version_mismatch")
                 return self->ask_own(who, request, let_in, answer);
               answer(std::move(outcome));
             });
           });
}

void guard::parts::ask(runtime::command_request request, place_template::place made_at,
                       runtime::receipt_handler answer) {
  const bool own_id = request.command_id.starts_with(runtime::own_id_prefix);
  if (made_at.location.empty() && !own_id) return behind.ask(std::move(request), std::move(answer));
  behind.ask(std::move(request), [self = shared_from_this(), own_id, place = std::move(made_at),
                                  answer = std::move(answer)](result<runtime::receipt> outcome) {
    auto told = as_told(std::move(outcome), own_id);
    if (!told) return answer(std::move(told));
    told->location = place.location;
    if (!place.promised || !self->now) return answer(std::move(told));
    self->behind.view({.entity = *place.promised, .deadline = self->now() + patience, .at_least = 1},
                      [answer, told = std::move(told)](const result<runtime::entity_view>&) { answer(told); });
  });
}

guard::guard(runtime::gateway& behind, std::vector<const schema::aggregate_contract*> contracts, guard_options how)
    : parts_(std::make_shared<parts>(behind, std::move(contracts), std::move(how))) {}

const credentials& guard::callers() const { return parts_->callers; }
const contract_book& guard::contracts() const { return parts_->contracts; }

result<verdict> guard::allows(const caller& who, const element& what, const entity_key* entity) const {
  return parts_->allows(who, what, entity);
}

void guard::ask(const caller& who, runtime::command_request request, runtime::receipt_handler answer) const {
  auto let_in = parts_->admit(who, request);
  if (!let_in) return answer(failure(let_in.error()));
  if (!parts_->take_place(who, request.entity, answer)) return;
  request.from.principal = who.principal();
  request.from.source = who.source();
  request.from.is_operator = who.is_operator() && let_in->what.command->sender != schema::sender::anybody;
  if (let_in->said == verdict::granted)
    return parts_->ask(std::move(request), std::move(let_in->made_at), std::move(answer));
  parts_->ask_own(who, std::move(request), *std::move(let_in), std::move(answer));
}

void guard::view(const caller& who, runtime::view_request request, runtime::view_handler answer) const {
  const auto* const contract = contracts().find(request.entity.type());
  if (!contract) return answer(failure(unknown_type(request.entity.type())));
  const auto what = element::state_of(*contract);
  const auto said = allows(who, what, &request.entity);
  if (!said) return answer(failure(said.error()));
  if (!parts_->take_place(who, request.entity, answer)) return;
  if (*said == verdict::granted) return parts_->behind.view(std::move(request), std::move(answer));
  parts_->view_own(who, what, std::move(request), std::move(answer));
}

void guard::allow(const caller& who, const element& what, const entity_key& entity,
                  std::function<void(result<void>)> answer) const {
  const auto said = allows(who, what, &entity);
  if (!said) return answer(failure(said.error()));
  if (*said == verdict::granted) return answer({});
  if (!parts_->take_place(who, entity, answer)) return;
  parts_->view_own(who, what, {.entity = entity}, [entity, answer](const result<runtime::entity_view>& seen) {
    if (!seen) return answer(failure(seen.error()));
    seen->version > 0 ? answer({}) : answer(failure(no_such_entity(entity)));
  });
}

}  // namespace bv::edge
