// A skip list (Pugh, 1990) of memtable entries, for one writer and any number of readers without locks.
//
// rocksdb/memtablerep.h declares the format of an entry frozen. It starts with
//
//   size of the key (varint) | key: user key, then sequence number << 8 | type (64 bits, little-endian)
//
// The order is RocksDB's: user keys ascending by their bytes, then sequence numbers descending. An entry's links lie
// directly before it, level 0 last. Entries are never removed. An entry is complete before a release store links it, and
// it is linked from level 0 upwards, so a reader that reaches it at any level can descend from it.
#pragma once

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <new>
#include <string_view>

namespace bv::storage {

class skip_list {
 public:
  using link = std::atomic<const char*>;
  /// Each level has a quarter of the entries of the one below.
  static constexpr int height_max = 12;

  skip_list() { path_.fill(head()); }
  skip_list(const skip_list&) = delete;
  skip_list& operator=(const skip_list&) = delete;

  /// For the next entry, which needs that many links before it. The writer only.
  int draw_height() {
    random_ = random_ * 6364136223846793005U + 1442695040888963407U;  // Knuth's MMIX; only the high bits are used
    return std::min(1 + std::countl_zero(random_) / 2, height_max);
  }

  /// `entry` is aligned for links and has room for `height` of them before it. False if its key is in the list already.
  /// The writer only.
  bool insert(char* entry, int height) {
    const auto key = key_of(entry);
    move_path_to(key);
    if (const char* const successor = next(path_[0]); successor != nullptr && compare(key_of(successor), key) == 0)
      return false;
    if (height > height_.load(std::memory_order_relaxed)) height_.store(height, std::memory_order_relaxed);
    for (int level = 0; level < height; ++level) {
      new (&link_of(entry, level)) link(next(path_[level], level));
      link_of(path_[level], level).store(entry, std::memory_order_release);
      path_[level] = entry;
    }
    return true;
  }

  // Each of these returns null if there is no such entry.
  [[nodiscard]] const char* first() const { return next(head()); }
  [[nodiscard]] const char* last() const {
    return entry_or_null(search([](const char*) { return true; }).before);
  }
  [[nodiscard]] const char* first_at_or_after(std::string_view key) const {
    return search([key](const char* entry) { return compare(key_of(entry), key) < 0; }).after;
  }
  [[nodiscard]] const char* last_before(std::string_view key) const {
    return entry_or_null(search([key](const char* entry) { return compare(key_of(entry), key) < 0; }).before);
  }
  [[nodiscard]] const char* last_at_or_before(std::string_view key) const {
    return entry_or_null(search([key](const char* entry) { return compare(key_of(entry), key) <= 0; }).before);
  }
  static const char* next(const char* entry, int level = 0) {
    return link_of(entry, level).load(std::memory_order_acquire);
  }

  static std::string_view key_of(const char* entry) {
    std::size_t size = 0;
    for (unsigned shift = 0;; shift += 7) {
      const auto byte = static_cast<unsigned char>(*entry++);
      size |= std::size_t{byte & 0x7FU} << shift;
      if (byte < 0x80) return {entry, size};
    }
  }

  /// Compares eight bytes at a time. The last word of a user key may extend into the trailer, which is shifted out.
  static int compare(std::string_view left, std::string_view right) {
    const auto common_bytes = std::min(left.size(), right.size()) - word_bytes;
    std::size_t offset = 0;
    while (offset + word_bytes <= common_bytes && word_at(left, offset) == word_at(right, offset)) offset += word_bytes;
    if (offset < common_bytes) {
      const auto shift = 8 * (word_bytes - std::min(word_bytes, common_bytes - offset));
      const auto left_word = __builtin_bswap64(word_at(left, offset)) >> shift;
      const auto right_word = __builtin_bswap64(word_at(right, offset)) >> shift;
      if (left_word != right_word) return left_word < right_word ? -1 : 1;
    }
    if (left.size() != right.size()) return left.size() < right.size() ? -1 : 1;
    const auto left_sequence = word_at(left, common_bytes) >> 8, right_sequence = word_at(right, common_bytes) >> 8;
    return static_cast<int>(left_sequence < right_sequence) - static_cast<int>(left_sequence > right_sequence);
  }

 private:
  static constexpr std::size_t word_bytes = sizeof(std::uint64_t);

  /// Two entries that were adjacent at one level.
  struct gap {
    const char* before;
    const char* after;
  };

  static std::uint64_t word_at(std::string_view key, std::size_t offset) {
    static_assert(std::endian::native == std::endian::little);
    std::uint64_t word = 0;
    std::memcpy(&word, key.data() + offset, word_bytes);
    return word;
  }

  static link& link_of(const char* entry, int level) {
    return *(reinterpret_cast<link*>(const_cast<char*>(entry)) - 1 - level);
  }

  /// Has links, but no key.
  [[nodiscard]] const char* head() const { return reinterpret_cast<const char*>(head_links_.data() + height_max); }
  const char* entry_or_null(const char* entry) const { return entry == head() ? nullptr : entry; }

  /// Continues a search one level lower. `above.after` need not be compared again.
  template <class Predicate>
  static gap narrow(gap above, int level, const Predicate& is_before) {
    gap found{above.before, next(above.before, level)};
    while (found.after != nullptr && found.after != above.after && is_before(found.after))
      found = {found.after, next(found.after, level)};
    return found;
  }

  template <class Predicate>
  [[nodiscard]] gap search(const Predicate& is_before) const {
    gap found{head(), nullptr};
    for (int level = height_.load(std::memory_order_relaxed) - 1; level >= 0; --level)
      found = narrow(found, level, is_before);
    return found;
  }

  /// Most writes are sorted. For a key after the previous one, only the levels with an entry in between are searched.
  void move_path_to(std::string_view key) {
    const auto is_before = [key](const char* entry) { return compare(key_of(entry), key) < 0; };
    int levels = height_.load(std::memory_order_relaxed);
    gap found{head(), nullptr};
    if (path_[0] != head() && is_before(path_[0])) {
      for (int level = 0; level < levels; ++level) {
        const char* const successor = next(path_[level], level);
        if (successor == nullptr || !is_before(successor)) {
          found.after = successor;
          levels = level;
        } else {
          found.before = successor;
        }
      }
    }
    for (int level = levels - 1; level >= 0; --level) {
      found = narrow(found, level, is_before);
      path_[level] = found.before;
    }
  }

  std::array<link, height_max> head_links_{};
  std::atomic<int> height_{1};
  std::array<const char*, height_max> path_{};  ///< by level: the last entry up to the place of the previous insert
  std::uint64_t random_ = 1;
};

}  // namespace bv::storage
