#pragma once

#include <bitvelocity/command.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace bv::tools {

struct model_options {
  std::string name;
  std::string note;
  std::vector<std::string> features;

  // The source of examples.
  std::string csv_file;  ///< empty: the decisions that the node has recorded
  std::string label = "fraud";
  std::string subject;  ///< empty: the model's name, if that is a subject
  std::uint32_t maturity_days = 30;
  std::string since, before;

  double l2 = 1;
  std::string model_file;
  bool all_trees = false;
  std::optional<float> missing;
  std::vector<std::uint32_t> versions;  ///< to evaluate; empty: those in use, or else the newest
  double threshold = 0.5;
  std::string scores_file;
  std::uint32_t version = 0;  ///< to promote or to run in shadow mode
  bool ends_shadow = false;
  std::string command_id;
};

// `bv model train` and `import` store a version and print its number. Neither changes the current version.
result<void> run_model_train(rpc::node_client& node, const model_options& options, const client_manner& how);
result<void> run_model_import(rpc::node_client& node, const model_options& options, const client_manner& how);

/// Prints a row of metrics for each version.
result<void> run_model_evaluate(rpc::node_client& node, const model_options& options, const client_manner& how);
/// Prints the recorded examples as CSV.
result<void> run_model_examples(rpc::node_client& node, const model_options& options, const client_manner& how);

// These print the model's versions, after the change if they make one.
result<void> run_model_show(rpc::node_client& node, const model_options& options, const client_manner& how);
result<void> run_model_promote(rpc::node_client& node, const model_options& options, const client_manner& how);
result<void> run_model_rollback(rpc::node_client& node, const model_options& options, const client_manner& how);
result<void> run_model_shadow(rpc::node_client& node, const model_options& options, const client_manner& how);

}  // namespace bv::tools
