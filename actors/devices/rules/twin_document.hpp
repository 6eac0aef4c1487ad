#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <cstddef>
#include <map>
#include <string>
#include <string_view>

namespace bv::devices {

inline constexpr std::size_t twin_size_bytes_max = 8192;
inline constexpr std::size_t twin_depth_max = 10;

/// A JSON value as a merge patch (RFC 7396) sees it: an object, or anything else as a whole. Values are equal if their
/// JSON differs only in white space, the order of keys, escapes or the spelling of numbers.
struct twin_document {
  std::string leaf;  ///< canonical JSON; empty for an object
  std::map<std::string, twin_document> members;

  [[nodiscard]] bool is_object() const { return leaf.empty(); }
  friend bool operator==(const twin_document&, const twin_document&) = default;
};

/// Reads a JSON object. The error's message says why the text is none, repeats a key or nests too deeply.
result<twin_document> parse_twin(std::string_view json);
/// Canonical JSON: no white space, and sorted keys.
std::string to_json(const twin_document& document);

/// `target` with the merge patch applied.
twin_document patched(twin_document target, const twin_document& patch);
/// The smallest merge patch that turns the object `before` into the object `after`.
twin_document changes_between(const twin_document& before, const twin_document& after);
/// The properties of `desired` that `reported` lacks or has with another value.
twin_document delta_of(const twin_document& desired, const twin_document& reported);

}  // namespace bv::devices
