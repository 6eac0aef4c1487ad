// Finds the filters that match a topic among millions of rows, with one lookup per shape. A shape is what remains of a
// filter without its names: `devices/a/commands/#` and `devices/b/commands/#` have the same. A topic and a shape
// determine one filter. A shape also keeps the names that all its filters have in common, so most topics need no lookup.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/bytes.hpp"

namespace bv::mqtt {

/// A route that starts with this has one of filter_shapes::patterns() instead of a filter. No filter does.
inline constexpr std::string_view shape_route_prefix = "##";

class filter_shapes {
 public:
  /// Beyond this number, only shapes of up to `always_admitted_levels` are added. There are 1,021 of those.
  static constexpr std::size_t count_max = 4096, always_admitted_levels = 8;

  filter_shapes() = default;
  explicit filter_shapes(bytes_view encoded);
  [[nodiscard]] bytes encode() const;

  [[nodiscard]] bool admits(std::string_view filter) const;
  /// Returns whether the encoding has changed. Shapes are never removed, and the order of the calls does not matter.
  bool add(std::string_view filter);
  /// For each shape, a text that add() takes for all its filters. A name in which they differ is `++`.
  [[nodiscard]] std::vector<std::string> patterns() const;
  /// Calls `visit` with each filter that matches the topic and may have been added.
  void for_each_candidate(std::string_view topic, const std::function<void(std::string_view filter)>& visit) const;

 private:
  struct shape {
    std::uint64_t levels = 0;     ///< without a last `#`
    std::uint64_t wildcards = 0;  ///< one bit for each level that is `+`
    bool is_open = false;         ///< it ends with `#`
    friend auto operator<=>(const shape&, const shape&) = default;
  };
  /// By level; `+` where they differ.
  using common_names = std::vector<std::string>;

  static std::pair<shape, common_names> split(std::string_view filter);

  std::map<shape, common_names> shapes_;
};

}  // namespace bv::mqtt
