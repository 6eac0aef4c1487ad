#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shared/models/contracts/model.hpp"

namespace bv::models {

using definition = model::definition;

// With these limits, the largest definition fits in one command.
inline constexpr std::size_t features_max = 256, feature_name_bytes_max = 64;
inline constexpr std::size_t trees_max = 1000, nodes_max = 60'000, tree_depth_max = 64;

/// Error `model_invalid`, whose context is the faulty field.
result<void> check_definition(const definition& given);

/// The SHA-256 that identifies a version, in hexadecimal.
std::string digest_of(const definition& given);

/// The inputs of one score: a name for each value, in any order. A feature is missing if its name is absent or its value
/// is not finite or is the definition's `missing`. Lookup is fastest if the order is the model's.
struct named_features {
  std::span<const std::string_view> names;
  std::span<const double> values;
};

/// A feature that raised a score.
struct reason {
  std::string feature;
  double log_odds = 0;  ///< what it added, compared with an average training example
};

/// A definition that is prepared for scoring. Immutable; threads: any.
class scorer {
 public:
  /// Error: as check_definition().
  static result<scorer> make(definition given);

  [[nodiscard]] const std::vector<std::string>& features() const { return definition_.features; }

  /// A probability from 0 to 1. Allocates nothing.
  [[nodiscard]] double score(const named_features& input) const;

  /// At most `count_max` features that raised the score, the strongest first. For trees this costs several times as much
  /// as score(), so ask only when the reasons are needed.
  [[nodiscard]] std::vector<reason> reasons(const named_features& input, std::size_t count_max) const;

 private:
  /// The next node is `left` if the input at `slot` is below `threshold`, and otherwise the one after it.
  struct node {
    float threshold;
    std::uint16_t slot, left;
  };
  /// Consecutive trees that are descended together.
  struct tree_block {
    std::size_t first, count, depth;
  };

  explicit scorer(definition given);
  void gather(const named_features& input, double* values) const;
  [[nodiscard]] double sum_trees(const double* values) const;
  void attribute_trees(const double* values, double* log_odds) const;

  definition definition_;  ///< without its trees
  std::vector<node> nodes_;
  std::vector<float> outputs_;  ///< by node
  std::vector<std::uint16_t> roots_;
  std::vector<tree_block> blocks_;
};

}  // namespace bv::models
