#include "base/schema/validation.hpp"

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstring>
#include <limits>

#include "base/assert.hpp"
#include "base/entity_key.hpp"
#include "base/text/utf8.hpp"

namespace bv::schema {
namespace {

tl::unexpected<error> breach(std::string code, std::string message, std::string_view field) {
  return failure(error_kind::invalid, std::move(code), std::move(message), std::string(field));
}

}  // namespace

error inside(error why, std::string_view outer) {
  if (why.context.empty())
    why.context = outer;
  else
    why.context = std::string(outer) + (why.context.front() == '[' ? "" : ".") + why.context;
  return why;
}

std::string element(std::string_view list, std::size_t index) {
  return std::string(list) + "[" + std::to_string(index) + "]";
}

tl::unexpected<error> below_min(std::string_view field, std::int64_t min, std::string found) {
  return breach("below_min", "must be at least " + std::to_string(min) + ", but is " + found, field);
}

tl::unexpected<error> above_max(std::string_view field, std::int64_t max, std::string found) {
  return breach("above_max", "must be at most " + std::to_string(max) + ", but is " + found, field);
}

tl::unexpected<error> too_short(std::string_view field, std::uint32_t min, std::size_t found, std::string_view unit) {
  return breach(
      "too_short",
      "must have at least " + std::to_string(min) + " " + std::string(unit) + ", but has " + std::to_string(found),
      field);
}

tl::unexpected<error> too_long(std::string_view field, std::uint32_t max, std::size_t found, std::string_view unit) {
  return breach(
      "too_long",
      "must have at most " + std::to_string(max) + " " + std::string(unit) + ", but has " + std::to_string(found),
      field);
}

/// Most patterns are one character class with a count, such as `[A-Z]{3}`, and a call of RE2 costs far more than their
/// short texts. This remembers the ASCII characters that RE2 has accepted. It never rejects a text. It also
/// knows `CLASS+(!at=CLASS+)*`, an ID with a placement key. Threads: any.
class pattern::repeated_class {
 public:
  /// Null if the expression has another form.
  static repeated_class* make(const char* expression) {
    static const re2::RE2 form(R"(\[[^\[\]]+\](?:([*+])|\{([1-9][0-9]{0,2})\}))");
    const std::string_view text = expression;
    const std::string segment(text.substr(0, text.find("+(") + 1));
    const bool is_id = text == pattern_with_placement_keys(segment);
    std::string quantifier;
    std::string count;
    if (!re2::RE2::FullMatch(is_id ? segment.c_str() : expression, form, &quantifier, &count)) return nullptr;
    if (quantifier.empty()) return new repeated_class(std::stoul(count), std::stoul(count), false);
    return new repeated_class(quantifier == "+" ? 1 : 0, std::numeric_limits<std::size_t>::max(), is_id);
  }

  [[nodiscard]] bool accepts(std::string_view text) const {
    return is_id_ ? all_id_segments(text, [this](auto segment) { return accepts_segment(segment); })
                  : accepts_segment(text);
  }
  void learn(std::string_view matching_text) {
    const auto learn_segment = [this](std::string_view segment) {
      for (const unsigned char c : segment)
        if (c < members_.size() && !members_[c].load(std::memory_order_relaxed))
          members_[c].store(true, std::memory_order_relaxed);
      return true;
    };
    is_id_ ? all_id_segments(matching_text, learn_segment) : learn_segment(matching_text);
  }

 private:
  repeated_class(std::size_t size_min, std::size_t size_max, bool is_id)
      : size_min_(size_min), size_max_(size_max), is_id_(is_id) {}

  [[nodiscard]] bool accepts_segment(std::string_view text) const {
    return text.size() >= size_min_ && text.size() <= size_max_ && std::ranges::all_of(text, [this](unsigned char c) {
             return c < members_.size() && members_[c].load(std::memory_order_relaxed);
           });
  }

  const std::size_t size_min_, size_max_;
  const bool is_id_;
  std::array<std::atomic<bool>, 128> members_{};
};

pattern::pattern(const char* expression)
    : compiled_(new re2::RE2(expression, re2::RE2::Quiet)), shortcut_(repeated_class::make(expression)) {
  BV_ASSERT(compiled_->ok(), "a contract has a pattern that is no regular expression");
}

pattern::~pattern() {
  delete compiled_;
  delete shortcut_;
}

bool pattern::matches(std::string_view text) const {
  if (shortcut_ && shortcut_->accepts(text)) return true;
  const bool matched = re2::RE2::FullMatch(re2::StringPiece(text.data(), text.size()), *compiled_);
  if (matched && shortcut_) shortcut_->learn(text);
  return matched;
}

const std::string& pattern::expression() const { return compiled_->pattern(); }

result<void> pattern::check(std::string_view field, std::string_view text) const {
  if (matches(text)) return {};
  const auto is_control = [](unsigned char c) { return (c < 0x20 && c != '\n' && c != '\t') || c == 0x7f; };
  std::string printable(text);
  if (std::erase_if(printable, is_control) == 0 || !matches(printable))
    return breach("pattern_mismatch", "must match " + compiled_->pattern(), field);
  const auto at = static_cast<std::size_t>(std::ranges::find_if(text, is_control) - text.begin());
  return breach("pattern_mismatch",
                fmt::format("must not contain control characters, but character {} is U+{:04X}",
                            characters(text.substr(0, at)) + 1, static_cast<unsigned>(text[at])),
                field);
}

std::size_t characters(std::string_view text) {
  std::size_t count = 0;
  for (const char c : text) count += starts_character(c) ? 1 : 0;
  return count;
}

bool is_utf8(std::string_view text) {
  for (std::size_t i = 0; i < text.size();) {
    // Nearly all text is ASCII: eight bytes at a time.
    std::uint64_t eight = 0;
    if (i + sizeof(eight) <= text.size()) {
      std::memcpy(&eight, text.data() + i, sizeof(eight));
      if ((eight & 0x8080808080808080ULL) == 0) {
        i += sizeof(eight);
        continue;
      }
    }
    const auto lead = static_cast<unsigned char>(text[i]);
    const std::size_t length = lead < 0x80 ? 1 : lead >> 5 == 6 ? 2 : lead >> 4 == 14 ? 3 : lead >> 3 == 30 ? 4 : 0;
    if (length == 0 || i + length > text.size()) return false;
    std::uint32_t point = length == 1 ? lead : lead & (0x7f >> length);
    for (std::size_t k = 1; k < length; ++k) {
      const auto next = static_cast<unsigned char>(text[i + k]);
      if (next >> 6 != 2) return false;
      point = (point << 6) | (next & 0x3f);
    }
    constexpr std::uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
    if (point < least[length] || point > 0x10ffff || (point >= 0xd800 && point <= 0xdfff)) return false;
    i += length;
  }
  return true;
}

tl::unexpected<error> not_utf8(std::string_view field) { return breach("not_utf8", "must be valid UTF-8", field); }

bool is_valid_text(std::string_view text, std::uint32_t min, std::uint32_t max) {
  // A character has at least one byte, so most texts need not be counted.
  const auto length = min <= 1 && text.size() <= max ? text.size() : characters(text);
  return min <= length && length <= max && is_utf8(text);
}

result<void> text_error(std::string_view field, std::string_view text, std::uint32_t min, std::uint32_t max) {
  const auto length = characters(text);
  if (length > max) return too_long(field, max, length, "characters");
  if (length < min && (min > 1 || text.empty())) return too_short(field, min, length, "characters");
  return not_utf8(field);
}

result<void> unknown_enumerant(std::string_view field) {
  return breach("unknown_member", "is not a value of its enum", field);
}

result<void> nested_error(const result<void>& inner, std::string_view field) {
  return failure(inside(inner.error(), field));
}

result<void> nested_error(const result<void>& inner, std::string_view list, std::size_t index) {
  return nested_error(inner, element(list, index));
}

}  // namespace bv::schema
