#pragma once

#include <atomic>
#include <bitset>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.hpp"

namespace bv::repl {

/// What a search may cost.
struct search_budget {
  std::uint64_t steps = 0;
  const std::atomic<bool>* given_up = nullptr;  ///< looked at now and then, if it is there
};

/// One of Lua's patterns, §6.4.1 of its manual. Lua's own matcher can't be stopped, and
/// `("a"):rep(200):find(("a-"):rep(20) .. "b")` runs for years; this one counts its steps.
class pattern {
 public:
  static constexpr std::size_t captures_max = 32;

  /// `anchored`: a `^` at the beginning holds the match there; else it is a character as others. Errors: `bad_pattern`.
  static result<pattern> parse(std::string_view text, bool anchored);

  /// What parentheses caught; `()` catches a place.
  struct capture {
    std::size_t begin = 0;
    std::size_t size = 0;
    bool is_place = false;
  };
  struct match {
    std::size_t begin = 0, end = 0;
    std::vector<capture> captures;
  };

  /// The first match that begins at `from` or behind; only at `from` if the pattern
  /// is anchored. Takes what it costs from `budget`. Errors: `too_slow` when that
  /// is used up, `bad_pattern` if it has more parts than a search can go through.
  result<std::optional<match>> find(std::string_view subject, std::size_t from, search_budget& budget) const;
  [[nodiscard]] bool anchored() const { return anchored_; }

 private:
  enum class kind : std::uint8_t { one, open, place, close, again, balanced, frontier, end };
  enum class times : std::uint8_t { once, any, some, fewest, optional };
  struct item {
    kind of = kind::one;
    times how = times::once;
    std::bitset<256> set;     ///< of `one` and `frontier`
    std::uint8_t number = 0;  ///< of a capture
    char opening = 0, closing = 0;
  };
  struct parser;
  struct search;

  std::vector<item> items_;
  std::size_t captures_ = 0;
  bool anchored_ = false;
};

/// The patterns that a script used lately, so that a loop reads each once. Bounded.
class pattern_cache {
 public:
  static constexpr std::size_t kept_max = 256;
  result<std::shared_ptr<const pattern>> get(std::string_view text, bool anchored);

 private:
  std::map<std::string, std::shared_ptr<const pattern>, std::less<>> anchored_, free_;
};

}  // namespace bv::repl
