#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <set>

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

TEST_CASE("log cursor: for a cursor from before a restore, all shards are asked before one responds") {
  struct remote_log final : event_log {
    std::set<storage::shard_id> asked;

    std::uint16_t shard_count() const override { return 3; }
    std::uint64_t epoch() const override { return 7; }
    result<storage::event_offset> end_of_epoch(storage::shard_id shard, std::uint64_t) override {
      if (asked.insert(shard).second) return failure(error_kind::unavailable, "log_pending", "it is on its way");
      return storage::event_offset{5};
    }
    result<event_page> read(storage::shard_id, storage::event_offset, std::size_t,
                            std::span<const event_interest>) override {
      return {};
    }
    storage::event_offset end(storage::shard_id) const override { return {}; }
    result<std::vector<logged_event>> history(const entity_key&, std::uint64_t, std::size_t) override { return {}; }
    std::shared_ptr<void> follow(growth_handler) override { return nullptr; }
  } log;
  const auto text = to_text({std::vector(3, storage::event_offset{9})});
  CHECK(is_pending(resume_cursor(log, text).error()));
  const auto resumed = resume_cursor(log, text);
  REQUIRE(resumed);
  CHECK(*resumed == log_cursor{std::vector(3, storage::event_offset{5}), 7});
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
