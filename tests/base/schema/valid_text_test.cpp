#include "base/schema/valid_text.hpp"

#include <array>
#include <cstdint>
#include <vector>

#include "tests/base/schema/property.hpp"

namespace bv::schema {

TEST_CASE("valid text: only invalid bytes are replaced, and a prefix has all whole characters that fit") {
  using piece = std::pair<std::string_view, std::string_view>;
  // The invalid pieces: no lead byte, a truncated character, an overlong form and a surrogate.
  constexpr std::array<piece, 8> pieces{{{"a", "a"},
                                         {"я", "я"},
                                         {"庫", "庫"},
                                         {"🚲", "🚲"},
                                         {"\xff", "?"},
                                         {"\xe2\x82", "??"},
                                         {"\xc0\x8a", "??"},
                                         {"\xed\xa0\x80", "???"}}};
  bv::testing::property([&](const std::vector<std::uint8_t>& choices) {
    std::string text, expected;
    for (const auto choice : choices) {
      text += pieces[choice % pieces.size()].first;
      expected += pieces[choice % pieces.size()].second;
    }
    RC_ASSERT(valid_text(text) == expected);
    for (auto limit = text.size() + 2; limit-- > 0;) {
      while (expected.size() > limit || !is_utf8(expected)) expected.pop_back();
      RC_ASSERT(valid_prefix(text, limit) == expected);
    }
  });
}

}  // namespace bv::schema
