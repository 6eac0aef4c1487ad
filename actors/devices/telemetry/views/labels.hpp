#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/devices/telemetry/contracts/series.hpp"

namespace re2 {
class RE2;
}

namespace bv::telemetry {

using tag_list = std::vector<series::bv_series_tag>;

/// A series is named `METRIC[,KEY=VALUE]…`.
struct tagged_name {
  std::string metric;
  tag_list tags;
};

/// A comma that no `KEY=` follows belongs to the text before it. In the name of a bucket's series, a backslash escapes.
tagged_name split_series_name(std::string_view name);

/// Empty if there is no such tag.
std::string_view tag_value(const tag_list& tags, std::string_view key);

/// The labels of a series in Prometheus, sorted: `__name__`, `device` and its tags.
tag_list labels_of(std::string_view device, std::string_view name);
/// Adds a label in order. If its key is taken, it gets the prefix `exported_`, as in Prometheus.
void add_label(tag_list& labels, std::string key, std::string value);

/// Selects series as Prometheus does: a missing label is empty, and an expression must match the whole value.
class label_matcher {
 public:
  /// `LABEL=VALUE`, or with `!=`, `=~` or `!~`. Error `selector_invalid`.
  static result<label_matcher> parse(std::string_view text);

  [[nodiscard]] bool matches(const tag_list& labels) const;
  /// The only value of that label that can match, if there is just one.
  [[nodiscard]] std::optional<std::string> required_value(std::string_view key) const;

 private:
  std::string key_, value_;
  std::shared_ptr<const re2::RE2> expression_;
  bool negated_ = false;
};

}  // namespace bv::telemetry
