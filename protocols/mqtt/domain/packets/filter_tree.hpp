#pragma once

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "protocols/mqtt/domain/packets/topics.hpp"

namespace bv::mqtt {

/// Values by topic filter, with one node per level. Recursion is bounded by `topic_levels_max`.
/// A `Value` has empty(), and a filter with an empty value is absent.
template <class Value>
class filter_tree {
 public:
  /// Calls `change(Value&)` with the value of a valid filter.
  template <class Change>
  void update(std::string_view filter, Change change) {
    update(root_, topic_levels(filter), change);
  }

  /// Calls `visit(const Value&)` for each filter that matches the topic.
  template <class Visit>
  void match(std::string_view topic, Visit visit) const {
    match(root_, topic_levels(topic), !topic.starts_with('$'), visit);
  }

  [[nodiscard]] bool empty() const { return root_.empty(); }

 private:
  struct node {
    std::unique_ptr<Value> value;  ///< most nodes have none
    std::map<std::string, std::unique_ptr<node>, std::less<>> named;
    std::unique_ptr<node> one_level, all_levels;

    [[nodiscard]] bool empty() const { return !value && named.empty() && !one_level && !all_levels; }
  };

  template <class Change>
  static void update(node& parent, topic_levels levels, Change& change) {
    if (levels.done()) {
      if (!parent.value) parent.value = std::make_unique<Value>();
      change(*parent.value);
      if (parent.value->empty()) parent.value.reset();
      return;
    }
    const std::string level(levels.next());
    auto& child = level == "+" ? parent.one_level : level == "#" ? parent.all_levels : parent.named[level];
    if (!child) child = std::make_unique<node>();
    update(*child, levels, change);
    if (!child->empty()) return;
    child.reset();
    parent.named.erase(level);
  }

  template <class Visit>
  static void match(const node& parent, topic_levels levels, bool with_wildcards, Visit& visit) {
    if (with_wildcards && parent.all_levels) visit(*parent.all_levels->value);
    if (levels.done()) return parent.value ? visit(*parent.value) : void();
    const auto child = parent.named.find(levels.next());
    if (child != parent.named.end()) match(*child->second, levels, true, visit);
    if (with_wildcards && parent.one_level) match(*parent.one_level, levels, true, visit);
  }

  node root_;
};

}  // namespace bv::mqtt
