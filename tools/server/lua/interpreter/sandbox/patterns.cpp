#include "tools/server/lua/interpreter/sandbox/patterns.hpp"

#include <algorithm>
#include <array>
#include <cctype>
#include <utility>

namespace bv::repl {
namespace {

constexpr int parts_deep_max = 200;

tl::unexpected<error> bad(std::string why) {
  return failure(error_kind::invalid, "bad_pattern", "malformed pattern: " + std::move(why));
}

/// What `%a` and its like stand for; nothing for a character that stands for itself.
std::optional<std::bitset<256>> class_of(char letter) {
  int (*belongs)(int) = nullptr;
  switch (std::tolower(static_cast<unsigned char>(letter))) {
    case 'a': belongs = std::isalpha; break;
    case 'c': belongs = std::iscntrl; break;
    case 'd': belongs = std::isdigit; break;
    case 'g': belongs = std::isgraph; break;
    case 'l': belongs = std::islower; break;
    case 'p': belongs = std::ispunct; break;
    case 's': belongs = std::isspace; break;
    case 'u': belongs = std::isupper; break;
    case 'w': belongs = std::isalnum; break;
    case 'x': belongs = std::isxdigit; break;
    default: return std::nullopt;
  }
  std::bitset<256> set;
  for (int c = 0; c < 256; ++c) set[static_cast<std::size_t>(c)] = belongs(c) != 0;
  return std::isupper(static_cast<unsigned char>(letter)) != 0 ? ~set : set;
}

std::size_t place_of(char c) { return static_cast<unsigned char>(c); }

}  // namespace

struct pattern::parser {
  std::string_view text;
  std::size_t at = 0;
  pattern made;
  std::vector<std::uint8_t> open;

  [[nodiscard]] bool done() const { return at >= text.size(); }

  /// After `%`.
  result<void> add_escaped(std::bitset<256>& to) {
    if (done()) return bad("it ends with '%'");
    const char letter = text[at++];
    if (const auto known = class_of(letter))
      to |= *known;
    else
      to.set(place_of(letter));
    return {};
  }

  /// After `[`.
  result<std::bitset<256>> read_set() {
    std::bitset<256> set;
    const bool others = !done() && text[at] == '^';
    if (others) ++at;
    for (bool first = true; first || done() || text[at] != ']'; first = false) {
      if (done()) return bad("missing ']'");
      const char c = text[at++];
      if (c == '%') {
        BV_TRY(add_escaped(set));
      } else if (at + 1 < text.size() && text[at] == '-' && text[at + 1] != ']') {
        for (auto one = place_of(c); one <= place_of(text[at + 1]); ++one) set.set(one);
        at += 2;
      } else {
        set.set(place_of(c));
      }
    }
    ++at;
    return others ? ~set : set;
  }

  result<void> read_special(item& one) {
    if (done()) return bad("it ends with '%'");
    const char letter = text[at];
    if (letter == 'b') {
      if (at + 2 >= text.size()) return bad("'%b' needs two characters");
      one.of = kind::balanced;
      one.opening = text[at + 1];
      one.closing = text[at + 2];
      at += 3;
    } else if (letter == 'f') {
      if (at + 1 >= text.size() || text[at + 1] != '[') return bad("missing '[' after '%f'");
      at += 2;
      BV_ASSIGN(one.set, read_set());
      one.of = kind::frontier;
    } else if (letter >= '0' && letter <= '9') {
      const int number = letter - '1';
      if (number < 0 || static_cast<std::size_t>(number) >= made.captures_)
        return bad(std::string("there is no capture %") + letter);
      for (const auto unfinished : open)
        if (unfinished == number) return bad(std::string("capture %") + letter + " is not closed there");
      one.of = kind::again;
      one.number = static_cast<std::uint8_t>(number);
      ++at;
    } else {
      return add_escaped(one.set);
    }
    return {};
  }

  result<void> read_parenthesis(item& one, char which) {
    if (which == ')') {
      if (open.empty()) return bad("')' without '('");
      one.of = kind::close;
      one.number = open.back();
      open.pop_back();
      return {};
    }
    if (made.captures_ == captures_max) return bad("too many captures");
    one.number = static_cast<std::uint8_t>(made.captures_++);
    one.of = !done() && text[at] == ')' ? kind::place : kind::open;
    one.of == kind::place ? static_cast<void>(++at) : open.push_back(one.number);
    return {};
  }

  void read_times(item& one) {
    if (one.of != kind::one || done()) return;
    switch (text[at]) {
      case '*': one.how = times::any; break;
      case '+': one.how = times::some; break;
      case '-': one.how = times::fewest; break;
      case '?': one.how = times::optional; break;
      default: return;
    }
    ++at;
  }

  result<pattern> read() {
    while (!done()) {
      item one;
      const char c = text[at++];
      if (c == '(' || c == ')') {
        BV_TRY(read_parenthesis(one, c));
      } else if (c == '$' && done()) {
        one.of = kind::end;
      } else if (c == '%') {
        BV_TRY(read_special(one));
      } else if (c == '[') {
        BV_ASSIGN(one.set, read_set());
      } else if (c == '.') {
        one.set.set();
      } else {
        one.set.set(place_of(c));
      }
      read_times(one);
      made.items_.push_back(one);
    }
    if (!open.empty()) return bad("'(' without ')'");
    return std::move(made);
  }
};

result<pattern> pattern::parse(std::string_view text, bool anchored) {
  parser reading{text, 0, {}, {}};
  if (anchored && text.starts_with('^')) {
    reading.at = 1;
    reading.made.anchored_ = true;
  }
  return reading.read();
}

/// Tries what follows at each number of repetitions, as Lua does: the longest first, or the shortest.
struct pattern::search {
  const std::vector<item>& items;
  std::string_view subject;
  search_budget& budget;
  std::array<capture, captures_max> captures{};
  int depth = 0;
  const char* given_up = nullptr;

  using place = std::optional<std::size_t>;

  bool spend() {
    constexpr std::uint64_t between_looks = 1 << 16;
    const bool stop = budget.steps == 0 || (budget.steps % between_looks == 0 && budget.given_up && *budget.given_up);
    if (!stop) --budget.steps;
    if (stop) given_up = "too_slow";
    return !stop;
  }

  [[nodiscard]] bool fits(const item& one, std::size_t at) const {
    return at < subject.size() && one.set[place_of(subject[at])];
  }

  /// Where the rest of the pattern ends, if it fits.
  place match(std::size_t from, std::size_t at) {
    if (++depth > parts_deep_max) given_up = "bad_pattern";
    const auto end = match_rest(from, at);
    --depth;
    return end;
  }

  place match_rest(std::size_t from, std::size_t at) {
    for (; from < items.size(); ++from) {
      if (given_up || !spend()) return std::nullopt;
      const auto& one = items[from];
      place next;
      switch (one.of) {
        case kind::one:
          if (one.how != times::once) return repeat(one, from, at);
          if (fits(one, at)) next = at + 1;
          break;
        case kind::end:
          if (at == subject.size()) next = at;
          break;
        case kind::again: next = match_again(one, at); break;
        case kind::balanced: next = match_balanced(one, at); break;
        case kind::frontier: {
          const auto before = at == 0 ? '\0' : subject[at - 1], after = at == subject.size() ? '\0' : subject[at];
          if (!one.set[place_of(before)] && one.set[place_of(after)]) next = at;
          break;
        }
        default: return match_capture(one, from, at);
      }
      if (!next) return std::nullopt;
      at = *next;
    }
    return at;
  }

  place repeat(const item& one, std::size_t from, std::size_t at) {
    if (one.how == times::fewest) {
      while (true) {
        if (const auto end = match(from + 1, at)) return end;
        if (given_up || !spend() || !fits(one, at)) return std::nullopt;
        ++at;
      }
    }
    const std::size_t most = one.how == times::optional ? 1 : subject.size(), least = one.how == times::some ? 1 : 0;
    std::size_t count = 0;
    while (count < most && fits(one, at + count) && spend()) ++count;
    for (; count >= least; --count) {
      if (const auto end = match(from + 1, at + count)) return end;
      if (given_up || count == 0) return std::nullopt;
    }
    return std::nullopt;
  }

  /// What a capture was before comes back if the rest does not fit.
  place match_capture(const item& one, std::size_t from, std::size_t at) {
    auto& caught = captures[one.number];
    const auto before = caught;
    if (one.of == kind::close)
      caught.size = at - caught.begin;
    else
      caught = {at, 0, one.of == kind::place};
    const auto end = match(from + 1, at);
    if (!end) caught = before;
    return end;
  }

  place match_again(const item& one, std::size_t at) {
    const auto& caught = captures[one.number];
    if (caught.is_place) return std::nullopt;  // no text, not even an empty one
    const auto text = subject.substr(caught.begin, caught.size);
    budget.steps -= std::min<std::uint64_t>(budget.steps, text.size());
    return subject.substr(at).starts_with(text) ? place(at + text.size()) : std::nullopt;
  }

  place match_balanced(const item& one, std::size_t at) {
    if (at >= subject.size() || subject[at] != one.opening) return std::nullopt;
    std::size_t open = 1;
    for (std::size_t i = at + 1; i < subject.size() && spend(); ++i) {
      if (subject[i] == one.closing) {
        if (--open == 0) return i + 1;
      } else if (subject[i] == one.opening) {
        ++open;
      }
    }
    return std::nullopt;
  }
};

result<std::optional<pattern::match>> pattern::find(std::string_view subject, std::size_t from,
                                                    search_budget& budget) const {
  search looking{items_, subject, budget};
  for (; from <= subject.size(); ++from) {
    const auto end = looking.match(0, from);
    if (looking.given_up) {
      if (std::string_view(looking.given_up) == "bad_pattern") return bad("it is too complex");
      return failure(error_kind::too_large, "too_slow", "the pattern takes too long on this text");
    }
    if (end)
      return match{
          from, *end, {looking.captures.begin(), looking.captures.begin() + static_cast<std::ptrdiff_t>(captures_)}};
    if (anchored_) break;
  }
  return std::nullopt;
}

result<std::shared_ptr<const pattern>> pattern_cache::get(std::string_view text, bool anchored) {
  auto& kept = anchored ? anchored_ : free_;
  if (const auto known = kept.find(text); known != kept.end()) return known->second;
  BV_ASSIGN(auto made, pattern::parse(text, anchored));
  if (kept.size() >= kept_max) kept.clear();
  return kept.emplace(text, std::make_shared<const pattern>(std::move(made))).first->second;
}

}  // namespace bv::repl
