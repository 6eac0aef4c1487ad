#include <bitvelocity/command.hpp>
#include <memory>

#include "actors/wallet/cli/model/model_commands.hpp"
#include "actors/wallet/cli/subcommands.hpp"

namespace bv::tools {
namespace {

void add_model_subject(CLI::App& command, model_options& options) {
  command
      .add_option("--subject", options.subject,
                  "The payments that the model scores; default: the model's name, if it is one of these")
      ->check(CLI::IsMember({"checkout", "wallet"}));
}

void add_model_features(CLI::App& command, model_options& options, const char* about) {
  command.add_option("--features", options.features, about)->delimiter(',')->allow_extra_args(false);
}

void add_recorded_example_options(CLI::App& command, model_options& options) {
  add_model_subject(command, options);
  command.add_option("--maturity-days", options.maturity_days, "Omit the payments of this many recent days")
      ->capture_default_str();
  command.add_option("--since", options.since, "Only examples from this date or RFC 3339 time on");
  command.add_option("--before", options.before, "Only examples before this date or RFC 3339 time");
}

void add_example_options(CLI::App& command, model_options& options) {
  add_recorded_example_options(command, options);
  auto* csv = command.add_option("--csv", options.csv_file, "Read the examples from this file, not from the node");
  command.add_option("--label", options.label, "The file's column that holds 0 or 1")
      ->capture_default_str()
      ->needs(csv);
}

}  // namespace

void add_model_commands(subcommand_registry& registry) {
  using action = result<void> (*)(rpc::node_client&, const model_options&, const client_manner&);
  auto* group =
      registry.root().add_subcommand("model", "Train, import, evaluate and roll out the models that score payments");
  group->require_subcommand(1);
  const auto options = std::make_shared<model_options>();
  const auto add = [&](const char* name, const char* about, action run) {
    auto* command = registry.add_client(
        *group, name, about,
        [options, run](rpc::node_client& node, const client_manner& how) { return run(node, *options, how); });
    command->add_option("name", options->name, "The model's name, such as checkout")->required();
    return command;
  };
  constexpr const char* note_help = "A description to store with the version";
  constexpr const char* selection_help = "The features to use, separated by commas; default: all";

  auto* train = add("train", "Fit a logistic regression, and store it as a new version", run_model_train);
  add_example_options(*train, *options);
  add_model_features(*train, *options, selection_help);
  train->add_option("--l2", options->l2, "The penalty for large weights")
      ->check(CLI::Range(1e-6, 1e6))
      ->capture_default_str();
  train->add_option("--note", options->note, note_help);

  auto* from_file = add("import", "Store an XGBoost model as a new version", run_model_import);
  from_file->add_option("file", options->model_file, "A JSON file from XGBoost's save_model")->required();
  add_model_subject(*from_file, *options);
  add_model_features(*from_file, *options, "The names of the model's columns, in order; default: those in the file");
  from_file->add_flag("--all-trees", options->all_trees, "Also use the trees after the file's best_iteration");
  from_file->add_option("--missing", options->missing,
                        "The value that XGBoost's parameter `missing` had in training; default: NaN");
  from_file->add_option("--note", options->note, note_help);

  auto* evaluate = add("evaluate", "Measure how well versions predict the labels of examples", run_model_evaluate);
  evaluate->add_option("versions", options->versions,
                       "Default: the current and the shadow version, or else the newest");
  add_example_options(*evaluate, *options);
  evaluate->add_option("--threshold", options->threshold, "The score from which an example counts as flagged")
      ->check(CLI::Range(0.0, 1.0))
      ->capture_default_str();
  evaluate->add_option("--scores", options->scores_file, "Also write each example's scores to this CSV file");

  auto* shadow = add("shadow", "Record the scores of a second version, which decides nothing", run_model_shadow);
  auto* shadow_version = shadow->add_option("version", options->version, "The version's number");
  shadow->add_flag("--off", options->ends_shadow, "End shadow mode")->excludes(shadow_version);

  add("promote", "Make a version the current one", run_model_promote)
      ->add_option("version", options->version, "The version's number")
      ->required();
  add_idempotency_key(*add("rollback", "Undo the last promotion", run_model_rollback), options->command_id);
  add("show", "List a model's versions", run_model_show);

  auto* examples = add("examples", "Print the recorded examples as CSV, for training elsewhere", run_model_examples);
  add_recorded_example_options(*examples, *options);
  add_model_features(*examples, *options, selection_help);
}

}  // namespace bv::tools
