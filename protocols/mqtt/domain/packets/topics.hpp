// Topic names and filters (MQTT 5, sections 4.7 and 4.8.2).
#pragma once

#include <cstddef>
#include <string_view>

namespace bv::mqtt {

inline constexpr std::size_t topic_bytes_max = 1024, topic_levels_max = 64;
inline constexpr std::string_view topic_rule = "a topic has 1 to 1,024 bytes, at most 64 levels, and neither + nor #";
inline constexpr std::string_view filter_rule =
    "a filter has 1 to 1,024 bytes and at most 64 levels; + and # are whole levels, and # is the last";

bool is_valid_topic(std::string_view topic);
/// Also accepts a shared subscription, `$share/GROUP/FILTER`.
bool is_valid_filter(std::string_view filter);
/// Whether the standard allows the filter, regardless of this broker's limits and of shared subscriptions.
bool is_well_formed_filter(std::string_view filter);
/// The broker's own prefixes, to which clients cannot send ordinary messages.
bool is_reserved(std::string_view topic);

inline bool is_shared(std::string_view filter) { return filter.starts_with("$share/"); }
/// A valid filter without its `$share/GROUP/`.
std::string_view unshared(std::string_view filter);

/// A filter that starts with a wildcard matches no topic that starts with `$`.
bool matches(std::string_view filter, std::string_view topic);
/// A prefix of all topics that the filter matches.
std::string_view literal_prefix(std::string_view filter);

/// The levels of a topic or filter, from left to right. A level may be empty.
class topic_levels {
 public:
  explicit topic_levels(std::string_view topic) : rest_(topic) {}

  [[nodiscard]] bool done() const { return done_; }
  [[nodiscard]] std::string_view rest() const { return rest_; }
  /// Empty after the last level.
  std::string_view next() {
    const auto slash = rest_.find('/');
    const auto level = rest_.substr(0, slash);
    done_ = slash == rest_.npos;
    rest_.remove_prefix(done_ ? rest_.size() : slash + 1);
    return level;
  }

 private:
  std::string_view rest_;
  bool done_ = false;
};

}  // namespace bv::mqtt
