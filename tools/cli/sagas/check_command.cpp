#include "tools/cli/sagas/check_command.hpp"

#include <boost/json.hpp>
#include <filesystem>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"
#include "protocols/command_line/subcommand.hpp"
#include "sagas/engine/application.hpp"
#include "sagas/engine/workflow/workflow.hpp"
#include "tools/cli/sagas/repair_commands.hpp"
#include "tools/cli/sagas/replay_check.hpp"
#include "tools/cli/sagas/unfinished_runs.hpp"
#include "tools/server/node/config/own_environment.hpp"
#include "tools/server/node/data_folder/opening.hpp"

namespace bv::tools {
namespace {

constexpr const char* project_config_file = "node.toml";

/// `bv node --check` reads a log of up to this size, and prints this many runs.
constexpr std::uintmax_t quick_check_log_bytes_max = std::uintmax_t{256} << 20;
constexpr std::size_t quick_check_warnings_max = 5;

/// Nothing if the directory has no log.
std::optional<std::uintmax_t> log_size_bytes_of(const std::string& data_dir) {
  std::error_code problem;
  std::filesystem::directory_iterator files(data_dir + "/log", problem);
  if (problem) return std::nullopt;
  std::uintmax_t total = 0;
  for (; !problem && files != std::filesystem::directory_iterator(); files.increment(problem))
    if (std::error_code gone; const auto size = files->file_size(gone)) total += gone ? 0 : size;
  return total;
}

std::string run_title(const entity_key& key) {
  return std::string(key.id()) +
         (key.tenant() == entity_key::default_tenant ? "" : " of the tenant " + std::string(key.tenant()));
}

/// New code is not to blame for a run that this error has parked already.
bool is_parked_by(const sagas::run::state& state, const run_break& found) {
  return state.status == sagas::run::status::parked && parking_fault(state).code == found.code;
}

/// Replays runs, and prints those that would break.
class run_checker {
 public:
  run_checker(const sagas::definitions& known, const std::string& definition, const client_manner& how)
      : known_(known), definition_(definition), how_(how) {}

  result<void> check(const entity_key& key, const sagas::run::state* state) {
    if (!state)
      return failure(error_kind::conflict, "offset_dropped",
                     "retention has deleted the first events of " + run_title(key) +
                         "; omit --data-dir to read the runs from a running node");
    if (!definition_.empty() && state->definition != definition_) return {};
    BV_ASSIGN(const auto found, find_break(known_, key, *state, how_.timeout));
    ++checked_;
    if (!found) return {};
    const bool was_broken = is_parked_by(*state, *found);
    ++(was_broken ? still_parked_ : breaking_);
    print(key, *state, *found, was_broken);
    return {};
  }

  /// After the runs, because those of a definition that the new code lacks are findings.
  [[nodiscard]] result<void> check_filter() const {
    if (definition_.empty() || checked_ > 0 || known_.find(definition_)) return {};
    return failure(error_kind::not_found, "saga_definition_unknown",
                   "neither the new code nor an unfinished run has the definition '" + definition_ + "'",
                   "--definition");
  }

  /// Prints the summary, and returns the exit code.
  [[nodiscard]] int finish() const {
    if (how_.on.json)
      write({{"checked", checked_}, {"wouldBreak", breaking_}, {"alreadyParked", still_parked_}});
    else
      how_.write("unfinished runs: " + std::to_string(checked_) + " replayed, " + std::to_string(breaking_) +
                 " would break" + (still_parked_ > 0 ? ", " + std::to_string(still_parked_) + " stay parked" : "") +
                 "\n");
    return breaking_ > 0 ? exit_failed : exit_done;
  }

 private:
  void write(const boost::json::object& line) const { how_.write(repl::to_text(line, how_.on) + "\n"); }

  void print(const entity_key& key, const sagas::run::state& state, const run_break& found, bool was_broken) const {
    const auto step = state.current < state.steps.size() ? state.steps[state.current].name : "";
    if (how_.on.json)
      return write({{"id", key.id()},
                    {"tenant", key.tenant()},
                    {"definition", state.definition},
                    {"version", state.version},
                    {"status", to_string(state.status)},
                    {"step", step},
                    {"code", found.code},
                    {"message", found.message},
                    {"remedy", found.remedy},
                    {"alreadyParked", was_broken}});
    const auto title = run_title(key) + " (version " + std::to_string(state.version) + ", " +
                       std::string(to_string(state.status)) + (step.empty() ? "" : " at '" + step + "'") +
                       (was_broken ? ") stays parked" : ") would break");
    for (const auto& line : {title, "  " + found.code + ": " + found.message, "  remedy: " + found.remedy})
      how_.write(repl::harmless(line) + "\n");
  }

  const sagas::definitions& known_;
  const std::string& definition_;
  const client_manner& how_;
  std::size_t checked_ = 0, breaking_ = 0, still_parked_ = 0;
};

result<void> read_runs_to_check(const saga_check_options& options, node_config config, const client_manner& how,
                                const run_visitor& visit) {
  if (options.data_dir.empty()) {
    BV_ASSIGN(const auto node, connect_to(options.where, how.remark));
    return read_unfinished_runs(*node, options.definition, how, visit);
  }
  if (!log_size_bytes_of(options.data_dir))
    return failure(error_kind::invalid, "data_dir_missing", "the directory has no event log", options.data_dir);
  config.node.data_dir = options.data_dir;
  BV_ASSIGN(const auto directory, checked_store_options(config));
  return read_unfinished_runs(directory, visit);
}

}  // namespace

int run_saga_check(const saga_check_options& options, const client_manner& how) {
  std::error_code absent;
  const bool is_in_project = options.config_file.empty() && std::filesystem::exists(project_config_file, absent);
  const std::string config_file = is_in_project ? project_config_file : options.config_file;
  const auto config = load_config(config_file, own_environment(), options.where.of);
  const auto load = [&] { return with_loaded_domains(options.where.of, *config, [](const runtime::note&) {}); };
  const auto loaded =
      config ? check_code_files_unambiguous(options.where.of, *config, config_file).and_then(load) : program{};
  if (!config || !loaded) {
    print_problem(to_text(config ? config_problems{loaded.error()} : config.error()));
    return exit_usage;
  }
  const sagas::application hosted(*loaded->domains, {}, {}, config->of<sagas::saga_settings>());
  run_checker checker(hosted.engine().known, options.definition, how);
  const auto visit = std::bind_front(&run_checker::check, &checker);
  const auto read = read_runs_to_check(options, *config, how, visit).and_then([&] { return checker.check_filter(); });
  return read ? checker.finish() : tell_failure("sagas check", read.error(), how.on.json);
}

void warn_of_breaking_runs(const node_config& config, const program& loaded, const runtime::note_handler& warn) {
  const auto size_bytes = log_size_bytes_of(config.node.data_dir);
  if (!size_bytes) return;
  const sagas::application hosted(*loaded.domains, {}, {}, config.of<sagas::saga_settings>());
  const auto& known = hosted.engine().known;
  std::size_t breaking = 0;
  bool is_complete = *size_bytes <= quick_check_log_bytes_max;
  const auto check = [&](const entity_key& key, const sagas::run::state* state) -> result<void> {
    const auto* saga = state ? known.find(state->definition, state->version) : nullptr;
    if (!state || (saga && saga->function && saga->function->is_remote())) {
      is_complete = false;
      return {};
    }
    BV_ASSIGN(const auto found, find_break(known, key, *state, client_manner().timeout));
    if (found && !is_parked_by(*state, *found) && ++breaking <= quick_check_warnings_max)
      warn({runtime::note_level::warning,
            repl::harmless("the run " + run_title(key) + " would break: " + found->message + "; " + found->remedy)});
    return {};
  };
  const auto directory = checked_store_options(config);
  if (is_complete && (!directory || !read_unfinished_runs(*directory, check))) is_complete = false;
  if (breaking > quick_check_warnings_max)
    warn({runtime::note_level::warning, std::to_string(breaking) + " runs would break; `bv sagas check` lists them"});
  if (!is_complete) std::puts("to replay the unfinished runs against this code, run `bv sagas check`");
}

}  // namespace bv::tools
