#include "tools/cli/sagas/repair_commands.hpp"

#include <fnmatch.h>

#include <algorithm>
#include <boost/json.hpp>
#include <limits>
#include <optional>

#include "protocols/command_line/subcommand.hpp"
#include "protocols/command_line/text/plain_text.hpp"
#include "sagas/engine/workflow/compensation.hpp"
#include "tools/cli/client/entity_commands.hpp"
#include "tools/cli/client/saga_commands.hpp"

namespace bv::tools {
namespace {

constexpr std::size_t previewed_runs_max = 20;
/// A signal changes a parked run's version, so a repair that expects a version may need another attempt.
constexpr int repair_attempts_max = 3;

std::string repair_fields(const repair_options& options) {
  boost::json::object fields;
  if (!options.reason.empty()) fields["reason"] = options.reason;
  if (!options.result.empty()) fields["result"] = options.result;
  if (options.call > 0) fields["call"] = options.call;
  return boost::json::serialize(fields);
}

bool matches_filter(const dead_letter_filter& filter, std::uint64_t version, const std::string& step,
                    std::string_view code) {
  return (filter.version == 0 || filter.version == version) && (filter.code.empty() || filter.code == code) &&
         (filter.step.empty() || filter.step == step || ::fnmatch(filter.step.c_str(), step.c_str(), 0) == 0);
}

/// Oldest first.
result<boost::json::array> matching_dead_letters(rpc::node_client& node, const dead_letter_filter& filter,
                                                 const client_manner& how) {
  boost::json::object parameters;
  if (!filter.definition.empty()) parameters["definition"] = filter.definition;
  BV_ASSIGN(auto rows, query_rows(node, "ListDeadLetters", parameters, std::numeric_limits<std::size_t>::max(), how));
  boost::json::array matching;
  for (auto row = rows.rbegin(); row != rows.rend(); ++row) {
    boost::json::object shown;
    for (const char* column : {"id", "version", "step", "code"}) shown[column] = row->at(column);
    if (matches_filter(filter, shown["version"].to_number<std::uint64_t>(), std::string(shown["step"].as_string()),
                       shown["code"].as_string()))
      matching.emplace_back(std::move(shown));
  }
  return matching;
}

/// False if the run is no longer parked as its row says. The expected version keeps two operators from both repairing
/// it, which could skip two compensations.
result<bool> repair_listed_run(rpc::node_client& node, const repair_options& options, const boost::json::value& row,
                               client_manner how) {
  how.write = [](std::string_view) {};
  const std::string id(row.at("id").as_string());
  for (int attempt = 1;; ++attempt) {
    BV_ASSIGN(const auto run, read_run(node, id, how));
    const auto fault = parking_fault(run.state);
    if (run.state.status != sagas::run::status::parked || fault.step != row.at("step").as_string() ||
        fault.code != row.at("code").as_string())
      return false;
    const auto sent =
        run_ask(node, {"saga/" + id, options.command, repair_fields(options), {}, run.version, options.dry_run}, how);
    if (sent) return true;
    if (sent.error().code != "version_mismatch" || attempt == repair_attempts_max) return failure(sent.error());
  }
}

void preview_repair(const boost::json::array& rows, const client_manner& how) {
  if (how.on.json || rows.empty()) return;
  const auto shown = std::min(rows.size(), previewed_runs_max);
  print_rows(boost::json::array(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(shown)), how);
  if (rows.size() > shown) how.write("and " + std::to_string(rows.size() - shown) + " more\n");
}

/// Prints a line for each run, and the totals.
class repair_progress {
 public:
  repair_progress(std::size_t total, bool dry_run, const client_manner& how)
      : total_(total), done_word_(dry_run ? "fits" : "repaired"), dry_run_(dry_run), how_(how) {}

  void add(const std::string& id, const result<bool>& outcome) {
    ++(!outcome ? failed_ : *outcome ? repaired_ : changed_);
    const std::string word = !outcome ? "failed" : *outcome ? done_word_ : "changed";
    if (how_.on.json) {
      boost::json::object line{{"id", id}, {"outcome", word}};
      if (!outcome) line["error"] = {{"code", outcome.error().code}, {"message", outcome.error().message}};
      return how_.write(repl::to_text(line, how_.on) + "\n");
    }
    const auto detail = !outcome ? ": " + describe(outcome.error()) : *outcome ? "" : " since it was listed";
    how_.write(repl::harmless(std::to_string(repaired_ + changed_ + failed_) + "/" + std::to_string(total_) + " " + id +
                              " " + word + detail) +
               "\n");
  }

  [[nodiscard]] result<void> finish() const {
    const boost::json::object totals{
        {"matched", total_}, {"repaired", repaired_}, {"changed", changed_}, {"failed", failed_}, {"dryRun", dry_run_}};
    how_.write((how_.on.json ? repl::to_text(totals, how_.on)
                             : std::to_string(total_) + " matched, " + std::to_string(repaired_) +
                                   (dry_run_ ? " would be repaired, " : " repaired, ") + std::to_string(changed_) +
                                   " changed meanwhile, " + std::to_string(failed_) + " failed") +
               "\n");
    if (repaired_ + changed_ == total_) return {};
    return failure(error_kind::conflict, "repair_incomplete",
                   std::to_string(total_ - repaired_ - changed_) + " of " + std::to_string(total_) +
                       (dry_run_ ? " runs would not be repaired" : " runs were not repaired; they are still parked"));
  }

 private:
  const std::size_t total_;
  const std::string done_word_;
  const bool dry_run_;
  const client_manner& how_;
  std::size_t repaired_ = 0, changed_ = 0, failed_ = 0;
};

result<void> repair_filtered_runs(rpc::node_client& node, const repair_options& options, const client_manner& how) {
  BV_ASSIGN(const auto rows, matching_dead_letters(node, options.filter, how));
  if (const auto& definition = options.filter.definition; rows.empty() && !definition.empty()) {
    BV_ASSIGN(const auto runs, query_rows(node, "ListSagas", {{"definition", definition}}, 1, how));
    if (runs.empty())
      return failure(error_kind::not_found, "saga_definition_unknown",
                     "there is no run of '" + definition + "' at all");
  }
  preview_repair(rows, how);
  if (!rows.empty() && !options.dry_run && options.confirm)
    BV_TRY(
        options.confirm(options.command + " " + std::to_string(rows.size()) + (rows.size() == 1 ? " run" : " runs")));
  repair_progress progress(rows.size(), options.dry_run, how);
  for (const auto& row : rows) {
    const auto outcome = repair_listed_run(node, options, row, how);
    progress.add(std::string(row.at("id").as_string()), outcome);
    // The remaining runs would fail in the same way.
    if (!outcome && (outcome.error().code == "node_unreachable" || outcome.error().kind == error_kind::unauthenticated))
      break;
  }
  return progress.finish();
}

struct fitting_repair {
  const char* command;
  const char* effect;
};

/// It does not look at the kinds of the calls, so the run may still reject a supplied result.
std::vector<fitting_repair> repairs_for(const sagas::run::state& state) {
  if (state.status != sagas::run::status::parked) return {};
  const bool compensates = state.cause != sagas::run::cause::none;
  const bool at_step = state.current < state.steps.size();
  std::vector<fitting_repair> repairs{{"redrive", "try again, after you have fixed the cause or the code"}};
  const bool is_of_event = state.definition.starts_with("reaction.") || state.definition.starts_with("delivery.");
  if (compensates) repairs.push_back({"skip", "go on with the remaining compensations"});
  if (at_step && !is_of_event && parking_fault(state).code != "saga_diverged" &&
      (!compensates || sagas::lacks_results(state)))
    repairs.push_back({"supply", "go on as if the call had succeeded with --result JSON"});
  if (!is_of_event && !compensates && !state.point_of_no_return_passed)
    repairs.push_back({"compensate", "compensate its steps"});
  repairs.push_back({"discard", "end it without any further call"});
  return repairs;
}

}  // namespace

sagas::run::fault parking_fault(const sagas::run::state& state) {
  const bool is_of_step = state.current < state.steps.size() && state.steps[state.current].fault;
  return is_of_step ? *state.steps[state.current].fault : state.fault.value_or(sagas::run::fault{});
}

result<void> run_repair(rpc::node_client& node, const repair_options& options, const client_manner& how) {
  const bool has_filter = options.filter != dead_letter_filter{};
  if (has_filter == !options.ids.empty())
    return failure(error_kind::invalid, "bad_parameter",
                   "give either saga IDs, or a filter: --definition, --version, --step, --code or --all");
  if (has_filter) return repair_filtered_runs(node, options, how);
  return ask_each_run(node, options.ids,
                      {.entity = {},
                       .command = options.command,
                       .fields = repair_fields(options),
                       .command_id = {},
                       .expected_version = {},
                       .only_try = options.dry_run},
                      how);
}

result<void> run_dead_letter_show(rpc::node_client& node, const std::string& id, const client_manner& how) {
  BV_ASSIGN(auto shown, read_state(node, "saga/" + id, how));
  BV_ASSIGN(const auto run, read_run(node, id, how));
  const auto repairs = repairs_for(run.state);
  if (how.on.json) {
    auto& names = shown["repairs"].emplace_array();
    for (const auto& repair : repairs) names.emplace_back(repair.command);
  }
  how.write(repl::to_text(shown, how.on) + "\n");
  if (how.on.json || repairs.empty()) return {};
  how.remark("Repair it with `bv deadletters REPAIR " + repl::harmless(id) + " --reason TEXT`:");
  for (const auto& repair : repairs) how.remark("  " + repl::padded(repair.command, 12) + repair.effect);
  return {};
}

}  // namespace bv::tools
