#include "tools/server/lua/defined/lua_invariant.hpp"

#include <utility>

#include "sim/plan/public_playbook.hpp"
#include "tools/server/lua/defined/core/contract_writer.hpp"
#include "tools/server/lua/defined/core/messages.hpp"
#include "tools/server/lua/defined/core/pure_functions.hpp"
#include "tools/server/lua/defined/system_invariant.hpp"
#include "tools/server/lua/interpreter/sandbox/lua_api.hpp"

namespace bv::repl {
namespace {

/// Replays one entity's events and checks the state after each.
struct invariant_watcher {
  std::shared_ptr<const runtime::aggregate_type> type;
  std::shared_ptr<const pure_functions> functions;
  std::shared_ptr<runtime::entity_state> state;

  complaint operator()(bytes_view event) const {
    const auto before = type->encode(*state);
    if (const auto applied = type->replay(*state, event); !applied) return describe(applied.error());
    const auto checked = functions->run([&](lua_State* in) {
      pure_functions::push(in, {"check"});
      push_message(in, type->contract().state(), type->encode(*state));
      push_member(in, type->contract().event_root(), event);
      push_message(in, type->contract().state(), before);
      call_invariant(in, 3, "check");
    });
    return checked ? complaint() : checked.error().message;
  }
};

result<invariant> make_entity_invariant(const actor_definition& what, const std::vector<domain>& hosted,
                                        const contracts_by_name& contracts) {
  BV_TRY(only_known(what.declaration, {"doc", "aggregate", "check", "on", "at_end"}, "an invariant"));
  const auto type_name = text_in(what.declaration, "aggregate");
  if (type_name.empty()) return bad_declaration("aggregate", "an invariant needs `aggregate`, the name of a type");
  if (text_in(what.declaration, "check") != declared_function)
    return bad_declaration("check", "an invariant needs `check`, a function");
  std::shared_ptr<const runtime::aggregate_type> type;
  for (const auto& each : hosted)
    for (const auto& candidate : each.aggregates)
      if (candidate->contract().name() == type_name) type = candidate;
  if (!type) return bad_declaration("aggregate", find_contract(contracts, type_name).error().message);
  BV_ASSIGN(const std::shared_ptr<const pure_functions> functions, pure_functions::load(what.name, what.rules));
  return invariant{what.name, text_in(what.declaration, "doc", "Holds for every " + type_name + "."), type_name,
                   [type, functions] {
                     return invariant_watcher{type, functions, type->create()};
                   }};
}

}  // namespace

result<std::shared_ptr<sim::playbook>> make_lua_playbook(const std::vector<const actor_definition*>& invariants,
                                                         const std::vector<domain>& hosted) {
  contracts_by_name contracts;
  for (const auto& owner : hosted)
    for (const auto& type : owner.aggregates) contracts.emplace(type->contract().name(), &type->contract());
  std::vector<invariant> of_entities;
  std::vector<sim::invariant> of_system;
  for (const auto* const what : invariants) {
    if (!is_name(what->name))
      return bad_declaration("name",
                             "an invariant's name has letters, digits and _, and starts with a lowercase letter");
    if (spans_entities(*what)) {
      BV_ASSIGN(of_system.emplace_back(), make_lua_system_invariant(*what, contracts));
    } else {
      BV_ASSIGN(of_entities.emplace_back(), make_entity_invariant(*what, hosted, contracts));
    }
  }
  auto book = sim::playbook_with(std::move(of_entities));
  book->invariants.insert(book->invariants.end(), of_system.begin(), of_system.end());
  return book;
}

}  // namespace bv::repl
