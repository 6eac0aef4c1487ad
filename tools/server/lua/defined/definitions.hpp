#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "sagas/engine/domain.hpp"
#include "tools/server/lua/defined/core/contract_writer.hpp"
#include "tools/server/lua/defined/core/messages.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

/// All of a node that is written in Lua. A value. An embedded node keeps it in its data folder, where a restart finds it:
///
///   aggregates/coupon.capnp   the contract
///   aggregates/coupon.lua     the rules: a chunk that returns {decide = …, evolve = …}
///   views/free_seats.json     declaration and functions
///   sagas/book_seats.2.json   likewise, of each version
///   schedules/billing.json    declaration
class definitions {
 public:
  struct definition {
    std::string contract_text;
    rules_text rules;
    std::shared_ptr<const schema::aggregate_contract> contract;
  };

  /// None yet, for a node that reads them from files at each start: their numbers follow from the text alone.
  definitions() = default;
  /// Those of an embedded node. Errors: `definition_unreadable`.
  static result<definitions> open(const std::string& data_dir);

  /// Takes a definition in, or another version of it. `compiled`: what the node hosts besides. `stored`: the contract
  /// under which an aggregate's events were written, if that is not known here. Errors: `bad_declaration`,
  /// `schema_invalid`, `script_failed`; `schema_incompatible` if what an earlier version has stored could not be read
  /// any more. Then all is as before.
  result<void> take(const actor_definition& what, const std::vector<domain>& compiled = {},
                    const schema::aggregate_contract* stored = nullptr);
  /// Writes what was taken into the folder that was opened. Errors: `definition_unwritable`.
  result<void> keep(const actor_definition& what) const;

  /// Sets where the lines of log() go, for the definitions that were taken so far.
  void log_to(const runtime::note_handler& log);

  /// Null if there is no aggregate of that name.
  [[nodiscard]] const definition* find(std::string_view name) const;

  /// All of them, for a node to host beside `compiled`, which must outlive them.
  [[nodiscard]] result<std::vector<domain>> domains(const std::vector<domain>& compiled = {}) const;
  /// Those of `compiled` and of the aggregates in Lua.
  /// The contracts of these aggregates and of those in `compiled`.
  [[nodiscard]] contracts_by_name contracts(const std::vector<domain>& compiled) const;

 private:
  result<void> take_aggregate(const actor_definition& what, const std::vector<domain>& compiled,
                              const schema::aggregate_contract* stored);
  result<void> take_view(const actor_definition& what, const std::vector<domain>& compiled);
  result<void> take_saga(const actor_definition& what, const std::vector<domain>& compiled);
  result<void> take_invariant(const actor_definition& what, const std::vector<domain>& compiled);
  result<void> take_schedule(const actor_definition& what, const std::vector<domain>& compiled);
  /// `compiled`, followed by one domain with the aggregates in Lua.
  [[nodiscard]] result<std::vector<domain>> with_aggregates(std::vector<domain> compiled) const;

  std::filesystem::path folder_;
  numbering numbers_ = numbering::by_text;
  std::map<std::string, definition, std::less<>> aggregates_;
  std::map<std::string, actor_definition> views_, invariants_, schedules_;
  std::map<std::string, std::map<std::uint32_t, actor_definition>> sagas_;  ///< by name and version
};

struct call_targets;
/// Adds the queries of a read model, or the queries and sagas of a domain.
void add_queries(call_targets& targets, const domain_view& view);
void add_targets(call_targets& targets, const domain& part);

/// What the name of a domain begins with that is one saga in Lua: each has a cursor of its own in the log.
inline constexpr std::string_view saga_domain_prefix = "lua_";

/// The aggregates, sagas and queries of these domains, in snake case.
std::set<std::string> callable_names(const std::vector<domain>& domains);

}  // namespace bv::repl
