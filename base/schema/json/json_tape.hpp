#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace bv::schema {

/// How deep JSON from outside may nest.
inline constexpr std::size_t json_depth_max = 32;

/// One JSON value on a tape: its children, if any, follow it.
struct json_node {
  enum class type : std::uint8_t { null, boolean, integer, natural, real, text, array, object };
  type of = type::null;
  bool truth = false;
  std::uint32_t span = 1;  ///< nodes that the value takes, itself included
  std::uint32_t children = 0;
  std::string_view key;       ///< if the parent is an object
  std::string_view text;      ///< of a text, unescaped; empty for a number
  std::int64_t integer = 0;   ///< if it fits
  std::uint64_t natural = 0;  ///< an integer that only fits without a sign
  double real = 0;
};

/// Of an array or object that has children. There are `children` of them.
inline const json_node* first_child(const json_node& node) { return &node + 1; }
inline const json_node* next_sibling(const json_node& node) { return &node + node.span; }

/// The same for a loop: `for (const auto& member : children_of(object))`.
class children_of {
 public:
  struct iterator {
    const json_node* at;
    const json_node& operator*() const { return *at; }
    void operator++() { at = next_sibling(*at); }
    bool operator==(const iterator&) const = default;
  };
  explicit children_of(const json_node& parent) : parent_(parent) {}
  [[nodiscard]] iterator begin() const { return {first_child(parent_)}; }
  [[nodiscard]] iterator end() const { return {next_sibling(parent_)}; }

 private:
  const json_node& parent_;
};

/// The first member of that name; null if there is none.
inline const json_node* find_member(const json_node& object, std::string_view name) {
  for (const auto& one : children_of(object))
    if (one.key == name) return &one;
  return nullptr;
}

/// Where a text begins in what its author sees as the whole: a line of a file with many.
struct text_start {
  std::size_t line = 1, byte = 0;
};

/// A parsed JSON document, flat and in the order of the text; repeated keys are all there, so that the reader can
/// refuse them. Owns the characters that its nodes refer to.
class json_tape {
 public:
  /// Errors (kind invalid): `malformed_json`, `too_deep`, `not_utf8`, `number_out_of_range`; the context is
  /// "line 3, column 14 (byte 40)". The text must be shorter than 4 GiB. A byte-order mark before it is passed over.
  static result<json_tape> parse(std::string_view text, text_start from = {});

  [[nodiscard]] const json_node& root() const { return nodes_.front(); }

  json_tape(json_tape&&) = default;
  json_tape& operator=(json_tape&&) = default;

 private:
  friend struct tape_handler;
  json_tape() = default;
  std::vector<json_node> nodes_;
  // Unescaped characters are never more than the text's own, so that this is reserved once and the views stay.
  std::vector<char> characters_;
};

/// "an object", "a string", …, as error messages name what they found.
std::string_view describe(json_node::type type);

}  // namespace bv::schema
