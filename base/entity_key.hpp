#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include "base/result.hpp"

namespace bv {

/// An ID of the form `NAME!at=KEY` has a placement key. Entities with the same key are on the same shard, whatever
/// their types and names (ADR 0070). No ID of release 0.3.0 can contain the marker.
inline constexpr std::string_view placement_marker = "!at=";

/// The text after the last marker. Empty if `id` has none.
constexpr std::string_view placement_key_of(std::string_view id) {
  const auto at = id.find('!') == std::string_view::npos ? std::string_view::npos : id.rfind(placement_marker);
  return at == std::string_view::npos ? std::string_view() : id.substr(at + placement_marker.size());
}

inline std::string with_placement_key(std::string name, std::string_view key) {
  return name.append(placement_marker).append(key);
}

/// The regular expression of an ID with optional placement keys, whose other parts match `segment`.
inline std::string pattern_with_placement_keys(const std::string& segment) {
  return segment + "(" + std::string(placement_marker) + segment + ")*";
}

/// Whether `predicate` is true of the texts before, between and after the markers of `id`.
template <class Predicate>
bool all_id_segments(std::string_view id, const Predicate& predicate) {
  for (auto at = id.find(placement_marker); at != std::string_view::npos; at = id.find(placement_marker)) {
    if (!predicate(id.substr(0, at))) return false;
    id.remove_prefix(at + placement_marker.size());
  }
  return predicate(id);
}

/// The address of one aggregate: `{tenant, type, id}`, held in its canonical form `tenant/type/id`.
/// Each part is 1 to 128 bytes of `[A-Za-z0-9._:~-]`, an id also of `@+|'&=#`, so the form needs no escapes and
/// sorts by tenant, then type, then id. An id may end with a placement key.
class entity_key {
 public:
  static constexpr std::size_t part_size_max = 128;
  static constexpr std::string_view default_tenant = "default";

  entity_key() = default;

  /// Checks each part; the error names the part and the first bad character.
  static result<entity_key> make(std::string_view tenant, std::string_view type, std::string_view id);

  /// For parts known to be well-formed (constants, keys read back from our own journal); asserts that they are.
  static entity_key trusted(std::string_view tenant, std::string_view type, std::string_view id);

  /// Whether make() accepts this as an ID.
  [[nodiscard]] static bool is_id(std::string_view id);

  /// Reads the canonical form.
  static result<entity_key> parse(std::string_view canonical);
  /// As parse(), reusing this key's memory. After an error the key is unchanged.
  result<void> assign(std::string_view canonical);

  [[nodiscard]] const std::string& text() const { return text_; }
  [[nodiscard]] std::string_view tenant() const { return slice(0, tenant_size_); }
  [[nodiscard]] std::string_view type() const { return slice(tenant_size_ + 1U, type_size_); }
  [[nodiscard]] std::string_view id() const { return slice(tenant_size_ + type_size_ + 2U, text_.size()); }
  /// `type/id`: what the shard is chosen by, unless the id has a placement key.
  [[nodiscard]] std::string_view type_and_id() const { return slice(tenant_size_ + 1U, text_.size()); }
  [[nodiscard]] bool empty() const { return text_.empty(); }

  friend bool operator==(const entity_key& left, const entity_key& right) { return left.text_ == right.text_; }
  friend std::strong_ordering operator<=>(const entity_key& left, const entity_key& right) {
    return left.text_ <=> right.text_;
  }

 private:
  /// Empty for an empty key, also one that was moved from.
  [[nodiscard]] std::string_view slice(std::size_t begin, std::size_t size_max) const {
    begin = std::min(begin, text_.size());
    return {text_.data() + begin, std::min(size_max, text_.size() - begin)};
  }

  std::string text_;
  std::uint8_t tenant_size_ = 0, type_size_ = 0;
};

}  // namespace bv

template <>
struct std::hash<bv::entity_key> {
  std::size_t operator()(const bv::entity_key& key) const noexcept { return std::hash<std::string>{}(key.text()); }
};
