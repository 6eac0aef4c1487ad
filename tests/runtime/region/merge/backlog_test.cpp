// covers: runtime/region/merge/import_record.cpp runtime/entities/decided_events.cpp
#include "runtime/region/merge/backlog.hpp"

#include <doctest/doctest.h>

#include "runtime/entities/decided_events.hpp"
#include "runtime/entities/entity.hpp"
#include "tests/runtime/mirror/mirror_world.hpp"

namespace bv::test {
namespace {

using runtime::region::import_source;

runtime::outbox::decided_event decided_counter_event(const counter::event& event) {
  return {static_cast<std::uint16_t>(event.index()), counter::contract::encode(event)};
}

runtime::region::import_record counter_import(const counter::event& event) {
  return {.entity = counter_key("a").text(), .events = {decided_counter_event(event)}, .principal = "ann"};
}

bool add_lost(runtime::region::lost_tail& tail, std::string_view id, std::uint64_t version,
              const std::vector<counter::event>& events, std::uint64_t body_hash = 1) {
  std::vector<runtime::outbox::decided_event> encoded;
  std::vector<storage::event_view> views;
  encoded.reserve(events.size());
  views.reserve(events.size());
  for (const auto& event : events) {
    const auto& added = encoded.emplace_back(decided_counter_event(event));
    views.push_back({added.ordinal, added.payload});
  }
  const auto key = counter_key(id);
  return tail.add(&counter::contract::reflection(), {.entity = key.text(), .version = version, .body_hash = body_hash},
                  views);
}

}  // namespace

TEST_CASE("lost tail: only mergeable records are kept, without their notifications") {
  runtime::region::lost_tail tail;
  CHECK(add_lost(tail, "a", 7, {counter::added{1}, counter::reminded{}}));
  CHECK_FALSE(add_lost(tail, "a", 8, {counter::reminded{}}));
  CHECK_FALSE(add_lost(tail, "a", 10, {counter::added{2}, counter::reminder_set{{}}}));
  CHECK_FALSE(add_lost(tail, "a", 11, {counter::added{3}}, static_cast<std::uint64_t>(import_source::outbox)));
  CHECK(add_lost(tail, "a", 12, {counter::added{4}}, static_cast<std::uint64_t>(import_source::backlog)));
  const auto records = tail.take();
  REQUIRE(records.size() == 2);
  CHECK(records[0].events == std::vector{decided_counter_event(counter::added{1})});
}

TEST_CASE("lost tail: nothing of an entity is merged if its creation is lost") {
  runtime::region::lost_tail tail;
  CHECK_FALSE(add_lost(tail, "a", 1, {counter::reminder_set{{}}}));
  CHECK_FALSE(add_lost(tail, "a", 2, {counter::added{1}}));
  CHECK(add_lost(tail, "b", 1, {counter::added{1}}));
}

TEST_CASE("backlog: adding records again has no effect") {
  runtime::memory_cell cell;
  const std::vector records{counter_import(counter::added{1}), counter_import(counter::added{2})};
  REQUIRE(runtime::region::add_to_backlog(cell, {records[0]}));
  REQUIRE(runtime::region::add_to_backlog(cell, records));
  CHECK(runtime::region::read_backlog(cell).value() == records);
  REQUIRE(cell.write("corrupt"));
  CHECK_FALSE(runtime::region::add_to_backlog(cell, records));
}

TEST_CASE_FIXTURE(mirror_world, "import: it skips the decision, and accepts only mergeable events") {
  auto& east = add_member();
  start_alone(east);
  const auto import = [&](const counter::event& event) {
    const auto request = runtime::region::import_request(counter_import(event), import_source::outbox).value();
    return await<runtime::receipt>([&](auto done) { east.node->entities().ask(request, done); });
  };
  CHECK(import(counter::added{-3}));
  CHECK(import(counter::added{-3}).value().repeated);
  CHECK(failure_code(import(counter::reminder_set{beginning})) == "not_mergeable");
  CHECK(state_of(east, "a") == counter::state{.sum = -3});
}

TEST_CASE("import: its bytes are not a command of any contract, so the API gateway rejects them") {
  const auto command = runtime::encode_decided({decided_counter_event(counter::added{1})}, 1);
  counter::command decoded;
  CHECK(failure_code(counter::contract::decode(command, decoded)) == "malformed_message");
  CHECK(runtime::command_name(counter::contract::reflection(), command).empty());
}

}  // namespace bv::test
