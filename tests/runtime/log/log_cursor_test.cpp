#include <doctest/doctest.h>
#include <rapidcheck.h>

#include "runtime/log/event_log.hpp"

using namespace bv;
using namespace bv::runtime;

TEST_CASE("log cursor: the text gives the cursor back") {
  CHECK(rc::check("parse(to_text(c)) == c", [](const std::vector<std::uint64_t>& offsets) {
    log_cursor cursor;
    for (const auto offset : offsets) cursor.offsets.emplace_back(offset);
    const auto parsed = parse_cursor(to_text(cursor), offsets.size());
    RC_ASSERT(parsed.has_value());
    RC_ASSERT(*parsed == cursor);
  }));
}

TEST_CASE("log cursor: the text tells how many shards the node has") {
  const auto parsed = parse_cursor(to_text({{storage::event_offset{1}, storage::event_offset{300}}}));
  REQUIRE(parsed);
  CHECK(parsed->offsets.size() == 2);
}

TEST_CASE("log cursor: a text that is no cursor is refused and harms nobody") {
  CHECK(rc::check("parse survives anything", [](const std::string& text) {
    if (const auto parsed = parse_cursor(text, 3)) RC_ASSERT(parsed->offsets.size() == 3u);
  }));
  const auto text = to_text({{storage::event_offset{1}, storage::event_offset{300}, storage::event_offset{5}}});
  CHECK(parse_cursor(text, 4).error().code == "bad_cursor");
  CHECK(parse_cursor(text.substr(0, text.size() - 2), 3).error().code == "bad_cursor");
  CHECK(parse_cursor(text + "AA", 3).error().code == "bad_cursor");
  CHECK(parse_cursor("not a cursor!", 3).error().code == "bad_cursor");
  CHECK(parse_cursor("", 3).error().code == "bad_cursor");
}

TEST_CASE("log cursor: the restore epoch is part of the text, and is not counted as a shard") {
  const log_cursor cursor{{storage::event_offset{1}, storage::event_offset{300}}, 1'798'425'684'000};
  CHECK(parse_cursor(to_text(cursor), 2) == cursor);
  CHECK_FALSE(parse_cursor(to_text(cursor), 3));
  CHECK(to_text(log_cursor{cursor.offsets}) == "AgGsAg");
}
