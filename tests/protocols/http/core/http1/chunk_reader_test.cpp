#include "protocols/http/core/http1/chunk_reader.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <string>
#include <vector>

namespace http_tests {

using namespace bv::http;

namespace {

std::string chunks_of(const std::vector<std::string>& all) {
  std::string text;
  for (const auto& one : all) {
    char size[20];
    std::snprintf(size, sizeof size, "%zx\r\n", one.size());
    if (!one.empty()) text += size + one + "\r\n";
  }
  return text + "0\r\n\r\n";
}

}  // namespace

TEST_CASE("chunk reader: any body comes out whole however it was cut into chunks, and the chunks into pieces") {
  CHECK(rc::check([](const std::vector<std::string>& parts) {
    std::string expected, body;
    for (const auto& one : parts) expected += one;
    const auto text = chunks_of(parts);
    chunk_reader reader(expected.size());
    auto outcome = chunk_reader::step::need_more;
    for (std::size_t at = 0; at < text.size();) {
      RC_ASSERT(outcome == chunk_reader::step::need_more);
      const auto size = *rc::gen::inRange<std::size_t>(1, text.size() - at + 1);
      auto piece = std::string_view(text).substr(at, size);
      outcome = reader.read(piece, body);
      RC_ASSERT(piece.empty());
      at += size;
    }
    RC_ASSERT(outcome == chunk_reader::step::whole);
    RC_ASSERT(body == expected);
  }));
}

TEST_CASE("chunk reader: what follows the body is left") {
  chunk_reader reader(10);
  std::string body;
  std::string_view came = "2\r\nhi\r\n0\r\n\r\nGET /";
  CHECK(reader.read(came, body) == chunk_reader::step::whole);
  CHECK(body == "hi");
  CHECK(came == "GET /");
}

TEST_CASE("chunk reader: a size that no number holds is malformed, one beyond the bound is too large") {
  const auto outcome_of = [](std::string_view came) {
    std::string body;
    return chunk_reader(10).read(came, body);
  };
  CHECK(outcome_of("a\r\n") == chunk_reader::step::need_more);
  CHECK(outcome_of("b\r\n") == chunk_reader::step::too_large);
  CHECK(outcome_of("ffffffffffffffff\r\n") == chunk_reader::step::too_large);
  CHECK(outcome_of("10000000000000000\r\n") == chunk_reader::step::malformed);
}

}  // namespace http_tests
