#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/schema/json/json_tape.hpp"

namespace bv::schema {

/// What a client has said in another notation, as the nodes that the same in JSON would be: so message_draft checks it by
/// the same rules, and makes the same bytes of it. Texts are referred to, not copied.
class tape_builder {
 public:
  using type = json_node::type;

  /// One more child of what is open. The reference is good until the next.
  json_node& add(type of, std::string_view key) {
    if (!open_.empty()) ++nodes_[open_.back()].children;
    return nodes_.emplace_back(json_node{.of = of, .key = key, .text = {}});
  }
  /// An array or an object.
  void open(type of, std::string_view key) {
    add(of, key);
    open_.push_back(nodes_.size() - 1);
  }
  void close() {
    nodes_[open_.back()].span = static_cast<std::uint32_t>(nodes_.size() - open_.back());
    open_.pop_back();
  }
  /// A node of another tape, with all below it.
  void copy(const json_node& whole, std::string_view key) {
    add(whole.of, key);
    nodes_.back() = whole;
    nodes_.back().key = key;
    nodes_.insert(nodes_.end(), first_child(whole), next_sibling(whole));
  }
  /// For a text that has no other home.
  std::string_view keep(std::string text) {
    return *kept_.emplace_back(std::make_unique<std::string>(std::move(text)));
  }

  [[nodiscard]] std::size_t size() const { return nodes_.size(); }
  [[nodiscard]] std::size_t depth() const { return open_.size(); }
  /// Once all is closed.
  [[nodiscard]] const json_node& root() const { return nodes_.front(); }

 private:
  std::vector<json_node> nodes_;
  std::vector<std::size_t> open_;
  std::vector<std::unique_ptr<std::string>> kept_;
};

}  // namespace bv::schema
