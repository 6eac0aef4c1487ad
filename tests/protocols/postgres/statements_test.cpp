#include "protocols/postgres/statements.hpp"

#include <doctest/doctest.h>

#include <array>

#include "protocols/postgres/personal_columns.hpp"
#include "protocols/postgres/target_tables.hpp"
#include "tests/protocols/webhook/note.hpp"

namespace bv::postgres::test {
namespace {

namespace note = webhook::test::note;

target_tables note_tables(bool personal_fields) {
  const std::array contracts{&note::contract::reflection()};
  return target_tables_of(contracts, {.events = {"note.written"}, .personal_fields = personal_fields});
}

runtime::log_cursor cursor_of(std::uint64_t first, std::uint64_t second) {
  return {{storage::event_offset{first}, storage::event_offset{second}}};
}

}  // namespace

TEST_CASE("postgres: names and texts are quoted") {
  CHECK(quoted_name("a\"b", "order") == R"("a""b"."order")");
  CHECK(quoted_text(R"(o'\)") == R"(E'o''\\')");
}

TEST_CASE("postgres: a row escapes what COPY reads as syntax, and has no secret or internal field") {
  const auto tables = note_tables(true);
  CHECK(!tables.at("test.note.folded.v1").is_selected);
  const auto message = note::contract::encode(note::event{note::written{"a\tb\r\n\\.\\N", "hidden", "tok"}});
  std::string row;
  REQUIRE(
      append_copy_row(row, tables.at("test.note.written.v1"), {"0-1", 0, 1, {}, "default", "n", 1, "", "", message}));
  CHECK(row == "0-1\t0\t1\t1970-01-01T00:00:00Z\tdefault\tn\t1\t\\N\t\\N\ta\\tb\\r\\n\\\\.\\\\N\n");
}

TEST_CASE("postgres: only what is missing is created") {
  const auto narrow = note_tables(false).at("test.note.written.v1"),
             wide = note_tables(true).at("test.note.written.v1");
  CHECK(complete_table("s", narrow, {}).starts_with(R"(CREATE TABLE "s"."note__written" ("_event_id" text, )"));
  schema_columns existing;
  for (const auto& column : narrow.columns) existing[narrow.name].insert(column.name);
  CHECK(complete_table("s", narrow, existing).empty());
  CHECK(complete_table("s", wide, existing) == R"(ALTER TABLE "s"."note__written" ADD COLUMN "text" text;)");
}

TEST_CASE("postgres: only repeated and undone events are deleted") {
  const auto table = note_tables(false).at("test.note.written.v1");
  const auto at = [](std::uint16_t shard, std::uint64_t offset) {
    return connector::message{.shard = storage::shard_id{shard}, .offset = storage::event_offset{offset}};
  };
  const std::array messages{at(0, 2), at(0, 5), at(0, 6), at(1, 4)};
  std::vector<const connector::message*> events;
  events.reserve(messages.size());
  for (const auto& event : messages) events.push_back(&event);
  CHECK(delete_repeated("s", table, events, cursor_of(1, 3)).empty());
  CHECK(delete_repeated("s", table, events, cursor_of(5, 3)) ==
        R"(DELETE FROM "s"."note__written" WHERE _shard = 0 AND _offset BETWEEN 2 AND 5)"
        R"( AND _offset + 0 = ANY('{2,5}');)");
  CHECK(delete_undone("s", table, cursor_of(5, 3), cursor_of(5, 3)).empty());
  CHECK(delete_undone("s", table, cursor_of(5, 1), cursor_of(5, 3)) ==
        R"(DELETE FROM "s"."note__written" WHERE (_shard = 1 AND _offset > 1);)");
}

TEST_CASE("postgres: personal columns are the personal texts, and the JSON that contains one") {
  schema::struct_type guest("Guest", "", "", false, {}), dish("Dish", "", "", false, {});
  schema::struct_type party("Party", "", "", false, {}), payload("Booked", "", "", false, {});
  guest.set_fields({{.name = "seat"}, {.name = "name", .of = schema::kind::text, .personal = true}});
  dish.set_fields({{.name = "name", .of = schema::kind::text}});
  const auto list_of = [](std::string name, const schema::struct_type& element) {
    return schema::field{.name = std::move(name), .of = schema::kind::list, .structure = &element};
  };
  party.set_fields({{.name = "host", .of = schema::kind::structure, .structure = &guest},
                    list_of("otherGuests", guest),
                    list_of("dishes", dish)});
  const std::string long_name(70, 'a');
  payload.set_fields(
      {{.name = "party", .of = schema::kind::structure, .structure = &party}, list_of(long_name, guest)});
  const schema::event_type event{.name = "booked", .payload = &payload};
  const auto table = schema::table_of(note::contract::reflection(), event, /*personal_fields=*/true);
  std::vector<std::string> names;
  for (const auto index : personal_columns_of(table).indexes) names.push_back(table.columns[index].name);
  CHECK(names == std::vector<std::string>{"party__host__name", "party__other_guests", table.columns.back().name});
}

TEST_CASE("postgres: an erasure updates only the personal columns of an existing row") {
  const auto tables = note_tables(true);
  const auto message = note::contract::encode(note::event{note::written{"", "hidden", "tok"}});
  CHECK(update_personal_columns("s", personal_columns_of(tables.at("test.note.written.v1")),
                                {.event_id = "1-7", .shard = 1, .offset = 7, .message = message})
            .value() == R"(UPDATE "s"."note__written" SET "text" = E'' WHERE _shard = 1 AND _offset = 7)"
                        R"( AND _event_id = E'1-7' AND ("text" IS DISTINCT FROM E'');)");
}

}  // namespace bv::postgres::test
