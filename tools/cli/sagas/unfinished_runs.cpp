#include "tools/cli/sagas/unfinished_runs.hpp"

#include <boost/json.hpp>
#include <limits>
#include <map>
#include <set>

#include "base/schema/restricted/redaction.hpp"
#include "runtime/log/interest_in.hpp"
#include "sagas/engine/core.hpp"
#include "storage/scan/scan_log.hpp"
#include "tools/cli/client/saga_commands.hpp"

namespace bv::tools {
namespace {

bool is_unfinished_run(const sagas::run::state& state) {
  return state.status != sagas::run::status::unstarted && !sagas::is_over(state.status);
}

/// Also those whose start retention has deleted.
result<std::set<entity_key>> unfinished_runs_in(const storage::store_options& directory) {
  namespace run = sagas::run;
  const std::vector ends{runtime::interest_in<run::contract, run::completed, run::compensated, run::discarded>()};
  const std::vector progress{
      runtime::interest_in<run::contract, run::started, run::restarted, run::step_planned, run::step_ended,
                           run::step_done, run::attempt_failed, run::step_undone, run::parked>()};
  std::set<entity_key> keys;
  const auto visit = [&](const entity_key& entity, std::uint64_t, std::span<const storage::event_view> events) {
    for (const auto& stored : events) {
      if (runtime::wanted(progress, entity.type(), stored.ordinal)) keys.insert(entity);
      if (runtime::wanted(ends, entity.type(), stored.ordinal)) keys.erase(entity);
    }
  };
  BV_TRY(storage::check_directory_holds_all_shards(directory));
  BV_TRY(storage::scan_log(directory, visit));
  return keys;
}

}  // namespace

result<void> read_unfinished_runs(rpc::node_client& node, const std::string& definition, const client_manner& how,
                                  const run_visitor& visit) {
  // In the order in which a run can pass through them, so that one whose status changes meanwhile is not missed.
  std::set<std::string> ids;
  for (const char* status : {"parked", "running", "compensating", "parked"}) {
    boost::json::object filter{{"status", status}};
    if (!definition.empty()) filter["definition"] = definition;
    BV_ASSIGN(const auto rows, query_rows(node, "ListSagas", filter, std::numeric_limits<std::size_t>::max(), how));
    for (const auto& row : rows) ids.emplace(row.at("id").as_string());
  }
  for (const auto& id : ids) {
    BV_ASSIGN(const auto run, read_run(node, id, how));
    if (!is_unfinished_run(run.state)) continue;
    if (run.state.input.empty() && run.state.iteration_started_at == timestamp{})  // both are internal
      return failure(error_kind::forbidden, "scope_missing",
                     "reading a run's history requires the scope " + std::string(schema::internal_fields_scope) +
                         "; use a key that names it, or --connect DATA_DIR/rpc.sock on a node's machine");
    BV_TRY(visit(run.key, &run.state));
  }
  return {};
}

result<void> read_unfinished_runs(const storage::store_options& directory, const run_visitor& visit) {
  struct folded_run {
    sagas::run::state state;
    std::uint64_t version = 0;
    bool has_gap = false;
  };
  BV_ASSIGN(const auto keys, unfinished_runs_in(directory));
  if (keys.empty()) return {};
  std::map<entity_key, folded_run> runs;
  result<void> decoded;
  const auto fold = [&](const entity_key& entity, std::uint64_t version, std::span<const storage::event_view> events) {
    if (events.empty() || !keys.contains(entity)) return;
    auto& run = runs[entity];
    run.has_gap = run.has_gap || run.version + events.size() != version;
    run.version = version;
    for (const auto& stored : events) {
      if (run.has_gap || !decoded) return;
      sagas::run::event event;
      decoded = sagas::run::contract::decode(stored.payload, event);
      if (decoded) sagas::evolve(run.state, event);
    }
  };
  BV_TRY(storage::scan_log(directory, fold));
  BV_TRY(decoded);
  for (const auto& [key, run] : runs)
    if (run.has_gap || is_unfinished_run(run.state)) BV_TRY(visit(key, run.has_gap ? nullptr : &run.state));
  return {};
}

}  // namespace bv::tools
