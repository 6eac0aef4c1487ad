#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>

#include "protocols/graphql/language/document.hpp"

namespace bv::graphql {

/// Documents that were used of late, by some text. It has two generations: when the young one is full, the old one is dropped,
/// and what is found in the old one moves up. Threads: any.
class shelf {
 public:
  using kept = std::shared_ptr<const document>;
  static constexpr std::size_t generation_bytes_max = std::size_t{16} << 20;

  /// Null if there is none.
  kept find(std::string_view key);
  /// One that would push many others out is not kept.
  void keep(std::string_view key, kept one);

 private:
  struct hasher : std::hash<std::string_view> {
    using is_transparent = void;
  };
  using generation = std::unordered_map<std::string, kept, hasher, std::equal_to<>>;

  std::mutex guard_;
  generation young_, old_;
  std::size_t young_bytes_ = 0;
};

}  // namespace bv::graphql
