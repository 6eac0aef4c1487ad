#pragma once

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/hash.hpp"

namespace bv::runtime {

/// The events that somebody follows: those members of an aggregate type's Event union, or all if none is named.
struct event_interest {
  std::string type;
  std::vector<std::uint16_t> ordinals = {};
  [[nodiscard]] bool wants(std::string_view of_type, std::uint16_t ordinal) const;
  friend bool operator==(const event_interest&, const event_interest&) = default;
};

/// True if one of the interests wants it; no interests want everything.
bool wanted(std::span<const event_interest> by, std::string_view type, std::uint16_t ordinal);

/// True if one of the interests wants some event of the type.
bool wanted(std::span<const event_interest> by, std::string_view type);

/// Which kinds of events a batch holds, so that a reader can skip it without decoding it. It never denies a kind that
/// is there, and may rarely claim one that is not.
///
/// Two Bloom filters with different hashes must both match. A node has hundreds of kinds, so with one filter, most
/// kinds would wake the readers of some other kind at every event.
class event_kinds {
 public:
  /// What stands for an aggregate type's name here.
  static std::uint64_t tag_of(std::string_view type) { return hash64(type); }

  void add(std::uint64_t type_tag, std::uint16_t ordinal) {
    set(type_tag, any_ordinal);
    set(type_tag, ordinal);
  }
  void add(const event_kinds& more) {
    for (std::size_t i = 0; i < words_.size(); ++i) words_[i] |= more.words_[i];
  }
  /// For a batch that nobody looked into.
  static event_kinds all();
  /// Of what interests are made; all() for none.
  static event_kinds of(std::span<const event_interest> interests);

  /// For another node. Data of another size is read as all().
  [[nodiscard]] std::string to_bytes() const;
  static event_kinds from_bytes(std::string_view data);

  [[nodiscard]] bool may_share(const event_kinds& with) const {
    return filter_overlaps(0, with) && filter_overlaps(filter_words, with);
  }

 private:
  static constexpr std::uint32_t any_ordinal = 0x10000;
  static constexpr std::size_t filter_bits = 256, filter_words = filter_bits / 64;

  [[nodiscard]] bool filter_overlaps(std::size_t first_word, const event_kinds& with) const {
    std::uint64_t common = 0;
    for (auto i = first_word; i < first_word + filter_words; ++i) common |= words_[i] & with.words_[i];
    return common != 0;
  }
  void set(std::uint64_t type_tag, std::uint32_t ordinal) {
    // Fibonacci hashing: neighbours in the union land far apart.
    const std::uint64_t hash = ((type_tag + ordinal) * 0x9E3779B97F4A7C15ull) >> 48;
    set_bit(hash / filter_bits);
    set_bit(filter_bits + hash % filter_bits);
  }
  void set_bit(std::uint64_t at) { words_[at / 64] |= std::uint64_t{1} << (at % 64); }

  std::array<std::uint64_t, 2 * filter_words> words_{};
};

}  // namespace bv::runtime
