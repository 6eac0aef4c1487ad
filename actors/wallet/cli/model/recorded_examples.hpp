#pragma once

#include <bitvelocity/command.hpp>
#include <cstdint>
#include <string>
#include <vector>

#include "actors/wallet/cli/model/examples.hpp"

namespace bv::training {

/// The features that fraud scoring records for `subject`, which is checkout or wallet.
result<std::vector<std::string>> recorded_features(rpc::node_client& node, const std::string& subject,
                                                   const tools::client_manner& how);

/// The labelled decisions of fraud scoring, with the features as they were at decision time. Payments of the
/// last `maturity_days` are omitted. Errors: `examples_invalid`, `model_feature_unknown`, and the node's.
result<example_set> recorded_examples(rpc::node_client& node, const std::string& subject, std::uint32_t maturity_days,
                                      const example_filter& filter, const tools::client_manner& how);

}  // namespace bv::training
