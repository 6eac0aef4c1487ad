#include "actors/wallet/cli/model/model_commands.hpp"

#include <algorithm>
#include <bitvelocity/command.hpp>
#include <bitvelocity/toolkit/contract.hpp>
#include <bitvelocity/toolkit/csv.hpp>
#include <boost/json.hpp>
#include <cmath>
#include <filesystem>
#include <fstream>
#include <utility>

#include "actors/shared/models/contracts/bv_models.hpp"
#include "actors/wallet/cli/model/logistic.hpp"
#include "actors/wallet/cli/model/metrics.hpp"
#include "actors/wallet/cli/model/recorded_examples.hpp"
#include "actors/wallet/cli/model/xgboost.hpp"

namespace bv::tools {
namespace {

namespace bv_model = models::model;

constexpr std::size_t model_file_bytes_max = std::size_t{32} << 20, examples_file_bytes_max = std::size_t{256} << 20;

/// One model on a node.
struct remote_model {
  rpc::node_client& node;
  const model_options& options;
  const client_manner& how;

  [[nodiscard]] result<entity_key> key() const {
    return entity_key::make(how.tenant, bv_model::contract::reflection().name(), options.name);
  }

  [[nodiscard]] result<void> send(const bv_model::command& command) const {
    BV_TRY(send_command<bv_model::contract>(node, how, options.name, command, options.command_id));
    return {};
  }

  /// It has at least one version.
  [[nodiscard]] result<bv_model::state> read() const {
    BV_ASSIGN(const auto entity, key());
    const auto ask = [&](runtime::view_handler handler) {
      node.entities().view({.entity = entity, .deadline = how.now() + how.timeout}, std::move(handler));
    };
    BV_ASSIGN(const auto seen, rpc::answer_to<runtime::entity_view>(ask, how.timeout));
    if (seen.version == 0)
      return failure(error_kind::not_found, "not_found", "there is no model '" + options.name + "'");
    bv_model::state stored;
    BV_TRY(bv_model::contract::decode(seen.state, stored));
    return stored;
  }

  [[nodiscard]] result<models::scorer> load(std::uint32_t number) const {
    const models::bv_models::get_bv_model_version query{options.name, number};
    BV_ASSIGN(auto response, send_query<models::bv_models::bv_model_version_definition>(node, how, query));
    return models::scorer::make(std::move(response.definition));
  }
};

/// Empty if the model is not known to be one for fraud scoring.
std::string subject_of_model(const model_options& options) {
  if (!options.subject.empty()) return options.subject;
  return options.name == "checkout" || options.name == "wallet" ? options.name : std::string();
}

result<training::example_set> load_examples(const remote_model& remote, std::vector<std::string> features) {
  const auto& options = remote.options;
  training::example_filter filter;
  filter.features = std::move(features);
  if (!options.since.empty()) {
    BV_ASSIGN(filter.since, training::parse_time_or_date(options.since));
  }
  if (!options.before.empty()) {
    BV_ASSIGN(filter.before, training::parse_time_or_date(options.before));
  }
  if (options.csv_file.empty()) {
    const auto subject = subject_of_model(options);
    if (subject.empty())
      return failure(error_kind::invalid, "missing_field", "name the source of the examples with --subject or --csv");
    return training::recorded_examples(remote.node, subject, options.maturity_days, filter, remote.how);
  }
  BV_ASSIGN(const auto text, read_text_file(options.csv_file, examples_file_bytes_max));
  auto examples = training::parse_examples(text, options.label, filter);
  if (examples) return examples;
  auto& place = examples.error().context;
  place = options.csv_file + (place.empty() ? "" : ":") + place;
  return examples;
}

/// A feature that fraud scoring does not supply would always be missing, so such a definition is rejected.
result<void> add_model_version(const remote_model& remote, const models::definition& definition,
                               const std::string& summary, boost::json::object report) {
  BV_TRY(models::check_definition(definition));
  if (const auto subject = subject_of_model(remote.options); !subject.empty()) {
    BV_ASSIGN(const auto supplied, training::recorded_features(remote.node, subject, remote.how));
    BV_TRY(training::find_features(definition.features, supplied));
  }
  BV_TRY(remote.send(bv_model::add_version{definition, remote.options.note}));
  BV_ASSIGN(const auto stored, remote.read());
  const auto added = std::ranges::find(stored.versions, models::digest_of(definition), &bv_model::version::digest);
  if (added == stored.versions.end())
    return failure(error_kind::conflict, "model_version_unknown", "newer versions have already replaced this one");
  report["model"] = remote.options.name;
  report["version"] = added->number;
  const auto line = remote.options.name + " version " + std::to_string(added->number) + ": " + summary;
  remote.how.write((remote.how.on.json ? boost::json::serialize(report) : line) + "\n");
  return {};
}

const char* role_of_version(const bv_model::state& stored, std::uint32_t number) {
  if (number == stored.current) return "current";
  if (number == stored.shadow) return "shadow";
  return !stored.previous.empty() && number == stored.previous.back() ? "previous" : "";
}

std::vector<std::uint32_t> versions_to_evaluate(const bv_model::state& stored) {
  std::vector<std::uint32_t> numbers{stored.current, stored.shadow};
  std::erase(numbers, 0U);
  if (numbers.empty()) numbers.push_back(stored.versions.back().number);
  return numbers;
}

/// As training::count_positives(). The error also names the usual cause on a new node.
result<std::size_t> count_frauds(const training::example_set& examples, const model_options& options) {
  auto positives = training::count_positives(examples.labels);
  if (!positives && options.csv_file.empty() && options.maturity_days > 0)
    positives.error().message += "; payments of the last " + std::to_string(options.maturity_days) +
                                 " days are omitted, and --maturity-days 0 includes them";
  return positives;
}

result<void> write_model_scores(const model_options& options, training::example_set examples,
                                const std::vector<std::uint32_t>& numbers,
                                const std::vector<std::vector<double>>& scores) {
  const auto& file = options.scores_file;
  examples.features.clear();
  examples.values.clear();
  for (const auto number : numbers) examples.features.push_back("version_" + std::to_string(number));
  for (std::size_t i = 0; i < examples.size(); ++i)
    for (const auto& column : scores) examples.values.push_back(column[i]);
  std::ofstream out(file);
  out << training::examples_to_csv(examples, options.label);
  if (out.flush()) return {};
  return failure(error_kind::invalid, "file_unwritable", "the scores cannot be written", file);
}

result<void> change_model(const remote_model& remote, const bv_model::command& command) {
  BV_TRY(remote.send(command));
  return run_model_show(remote.node, remote.options, remote.how);
}

}  // namespace

result<void> run_model_train(rpc::node_client& node, const model_options& options, const client_manner& how) {
  const remote_model remote{node, options, how};
  BV_ASSIGN(const auto examples, load_examples(remote, options.features));
  BV_ASSIGN(const auto positives, count_frauds(examples, options));
  BV_ASSIGN(const auto definition, training::train_logistic(examples, options.l2));
  return add_model_version(remote, definition,
                           "a logistic regression from " + std::to_string(examples.size()) + " examples, " +
                               std::to_string(positives) + " of them positive",
                           {{"examples", examples.size()}, {"positives", positives}});
}

result<void> run_model_import(rpc::node_client& node, const model_options& options, const client_manner& how) {
  BV_ASSIGN(auto text, read_text_file(options.model_file, model_file_bytes_max));
  auto imported = training::import_xgboost(std::move(text), options.features, {options.all_trees, options.missing});
  if (!imported) {
    auto& place = imported.error().context;
    place = options.model_file + (place.empty() ? "" : ": ") + place;
    return failure(imported.error());
  }
  const auto& definition = imported->definition;
  if (imported->omitted_trees > 0)
    how.remark(std::to_string(imported->omitted_trees) +
               " trees after best_iteration are omitted; --all-trees keeps them");
  return add_model_version({node, options, how}, definition, std::to_string(definition.trees.size()) + " trees",
                           {{"trees", definition.trees.size()}, {"features", definition.features.size()}});
}

result<void> run_model_evaluate(rpc::node_client& node, const model_options& options, const client_manner& how) {
  if (std::error_code absent; std::filesystem::equivalent(options.csv_file, options.scores_file, absent))
    return failure(error_kind::invalid, "file_unwritable", "--scores would overwrite the examples; name another file",
                   options.scores_file);
  const remote_model remote{node, options, how};
  BV_ASSIGN(const auto stored, remote.read());
  const auto numbers = options.versions.empty() ? versions_to_evaluate(stored) : options.versions;
  std::vector<models::scorer> scorers;
  std::vector<std::string> features;
  for (const auto number : numbers) {
    BV_ASSIGN(auto loaded, remote.load(number));
    for (const auto& name : loaded.features())
      if (std::ranges::count(features, name) == 0) features.push_back(name);
    scorers.push_back(std::move(loaded));
  }
  BV_ASSIGN(auto examples, load_examples(remote, std::move(features)));
  BV_TRY(count_frauds(examples, options));

  const auto shown = [&](double value) { return how.on.json ? value : std::round(value * 1e4) / 1e4; };
  std::vector<std::vector<double>> scores(scorers.size());
  boost::json::array rows;
  for (std::size_t i = 0; i < scorers.size(); ++i) {
    scores[i] = training::score_examples(scorers[i], examples);
    BV_ASSIGN(const auto metrics, training::measure_scores(scores[i], examples.labels, options.threshold));
    rows.push_back(boost::json::object{{"version", numbers[i]},
                                       {"role", role_of_version(stored, numbers[i])},
                                       {"examples", examples.size()},
                                       {"positives", metrics.positives},
                                       {"auc", shown(metrics.auc)},
                                       {"averagePrecision", shown(metrics.average_precision)},
                                       {"logLoss", shown(metrics.log_loss)},
                                       {"flagged", metrics.flagged},
                                       {"precision", shown(metrics.precision)},
                                       {"recall", shown(metrics.recall)}});
  }
  if (!options.scores_file.empty()) BV_TRY(write_model_scores(options, std::move(examples), numbers, scores));
  print_rows(rows, how);
  return {};
}

result<void> run_model_examples(rpc::node_client& node, const model_options& options, const client_manner& how) {
  BV_ASSIGN(const auto examples, load_examples({node, options, how}, options.features));
  how.write(training::examples_to_csv(examples, options.label));
  return {};
}

result<void> run_model_show(rpc::node_client& node, const model_options& options, const client_manner& how) {
  const remote_model remote{node, options, how};
  BV_ASSIGN(const auto stored, remote.read());
  boost::json::array rows;
  for (const auto& listed : stored.versions)
    rows.push_back(boost::json::object{{"version", listed.number},
                                       {"role", role_of_version(stored, listed.number)},
                                       {"features", listed.feature_count},
                                       {"trees", listed.tree_count},
                                       {"addedAt", to_rfc3339(listed.added_at)},
                                       {"note", listed.note}});
  print_rows(rows, how);
  return {};
}

result<void> run_model_promote(rpc::node_client& node, const model_options& options, const client_manner& how) {
  return change_model({node, options, how}, bv_model::promote{options.version});
}

result<void> run_model_rollback(rpc::node_client& node, const model_options& options, const client_manner& how) {
  return change_model({node, options, how}, bv_model::roll_back{});
}

result<void> run_model_shadow(rpc::node_client& node, const model_options& options, const client_manner& how) {
  if (options.ends_shadow) return change_model({node, options, how}, bv_model::stop_shadow{});
  if (options.version == 0) return failure(error_kind::invalid, "missing_field", "name a version, or pass --off");
  return change_model({node, options, how}, bv_model::start_shadow{options.version});
}

}  // namespace bv::tools
