// The functions with which a saga builds its calls (`to`, `http`, `query` and so on), and the results of those calls.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/schema/sagas/saga.hpp"
#include "runtime/query.hpp"
#include "sagas/engine/call.hpp"
#include "tools/server/lua/defined/core/messages.hpp"
#include "tools/server/lua/defined/sagas/discarded_calls.hpp"

namespace bv::repl {

/// What the sagas of a node can call, in whatever language it is written.
struct call_targets {
  explicit call_targets(contracts_by_name contracts) : aggregates(std::move(contracts)) {}

  contracts_by_name aggregates;
  std::map<std::string, std::shared_ptr<const runtime::query_handler>, std::less<>> queries;  ///< only for contracts
  std::set<std::string, std::less<>> sagas;
};

struct call_builders {
  std::shared_ptr<const call_targets> targets;
  /// A workflow builds its earlier calls again on each replay, so it encodes and validates a call only to make it.
  bool for_workflow = false;
  discarded_calls discarded = {};
};

/// Defines the functions. `builders` must outlive the machine.
void open_call_builders(lua_State* in, const call_builders& builders);

/// What a value that a builder has returned holds besides its strings.
struct built_call {
  sagas::call::target target = sagas::call::target::entity;
  const schema::aggregate_contract* aggregate = nullptr;
  const schema::query_contract* query = nullptr;
  std::uint16_t command = 0;
  bool has_result = true;
  sagas::supervision child = {};
};
/// Null if the value at `index` is not a call.
const built_call* built_call_at(lua_State* in, int index);

/// The call at `index` without its body: enough for the signature of a step.
sagas::call call_target_at(lua_State* in, int index);
/// The whole call. The error is why its target would not accept it.
result<sagas::call> call_at(lua_State* in, int index);

/// Whether an error of call_at() or of a step function is a bug of the script. Otherwise it comes from the saga's
/// input, which no fix changes, and counts as the target's rejection.
bool is_script_bug(const error& fault);

/// Pushes what a successful call returns to the script.
void push_call_result(lua_State* in, const built_call& call, const sagas::run::outcome& outcome);
/// Pushes `{code, message, kind}`, with the fields of an HTTP response if there is one.
void push_call_fault(lua_State* in, const built_call& call, const sagas::run::outcome& outcome);
/// Pushes a signal's payload: a JSON object or array as a table, and anything else as it is.
void push_payload(lua_State* in, const bytes& payload);
/// Pushes the table that run:race returns. `call` is the winner, or else the first.
void push_race_result(lua_State* in, const built_call& call, const std::vector<sagas::run::outcome>& outcomes);

}  // namespace bv::repl
