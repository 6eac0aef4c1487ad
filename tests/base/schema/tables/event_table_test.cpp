#include "base/schema/tables/event_table.hpp"

#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <limits>
#include <map>

#include "actors/shop/commerce/contracts/order.hpp"
#include "base/schema/json/json.hpp"
#include "tests/base/schema/arbitrary.hpp"
#include "tests/base/schema/fixtures/sample_v0.hpp"
#include "tests/base/schema/property.hpp"

namespace bv::schema::table_test {
namespace {

namespace sample = fixtures::sample;
namespace sample_v0 = fixtures::sample_v0;
using named_cells = std::map<std::string, std::string>;

event_table table_named(const aggregate_contract& contract, std::string_view event, bool personal_fields = false) {
  return schema::table_of(contract, contract.events().at(contract.event_root().find(event)->ordinal), personal_fields);
}

named_cells cells_of(const event_table& table, bytes_view message) {
  named_cells cells;
  const row_source event{"3-7", 3, 7, {1'999}, "acme", "s-1", 2, "", "c-1", message};
  const auto visited = visit_row(table, event, [&](const table_cell& cell) {
    const auto& column = table.columns.at(cells.size());
    REQUIRE(cell.type == column.type);
    auto& text = cells[column.name];
    if (cell.is_null)
      text = "NULL";
    else
      append_cell(text, cell);
  });
  REQUIRE(visited);
  REQUIRE(cells.size() == table.columns.size());
  return cells;
}

named_cells stored_cells(const sample::everything& value) {
  return cells_of(table_named(sample::contract::reflection(), "stored"),
                  sample::encode(sample::event(sample::stored{value, {}})));
}

}  // namespace

TEST_CASE("event table: a row has the event's facts, and a column for each field of a nested struct") {
  const auto table = table_named(sample::contract::reflection(), "priced");
  CHECK(table.name == "sample__priced");
  const named_cells expected{{"_event_id", "3-7"},       {"_shard", "3"},
                             {"_offset", "7"},           {"_time", "1970-01-01T00:00:00.000001Z"},
                             {"_tenant", "acme"},        {"_entity_id", "s-1"},
                             {"_version", "2"},          {"_actor", "NULL"},
                             {"_correlation_id", "c-1"}, {"sku", "mug"},
                             {"price__minor", "-250"},   {"price__currency", "USD"}};
  CHECK((cells_of(table, sample::encode(sample::event(sample::priced{"mug", {-250, "USD"}}))) == expected));
  const auto other = sample::encode(sample::event(sample::closed{}));
  CHECK(visit_row(table, {.message = other}, [](const table_cell&) {}).error().code == "unknown_member");
}

TEST_CASE("event table: extreme values keep their meaning, and no text contains NUL") {
  sample::everything value;
  value.huge = std::numeric_limits<std::uint64_t>::max();
  value.ratio = 0.1F;
  value.exact = -std::numeric_limits<double>::infinity();
  value.at = {-1};
  value.note = std::string("a\0b", 3);
  value.blob = std::string("\0\xff", 2);
  value.words = {std::string(1, '\0'), R"(\u0000)"};
  value.choice = sample::choice(sample::right{"r"});
  auto cells = stored_cells(value);
  CHECK(cells["everything__huge"] == "18446744073709551615");
  CHECK(cells["everything__small"] == "-7");
  CHECK(cells["everything__ratio"] == "0.1");
  CHECK(cells["everything__exact"] == "-Infinity");
  CHECK(cells["everything__at"] == "1969-12-31T23:59:59.999999Z");
  CHECK(cells["everything__note"] == std::string("a\xef\xbf\xbd") + "b");
  CHECK(cells["everything__blob"] == "00ff");
  CHECK(cells["everything__words"] == R"(["\ufffd","\\u0000"])");
  CHECK(cells["everything__colour"] == "darkGreen");
  CHECK(cells["everything__choice"] == "right");
  CHECK(cells["everything__choice__right__name"] == "r");
  for (const char* name : {"at", "everything__choice__left__weight", "everything__item__price__minor"})
    CHECK_MESSAGE(cells[name] == "NULL", name);
  CHECK(!cells.contains("everything__secret"));
}

TEST_CASE("event table: any value gives one cell of the right type for each column") {
  bv::testing::property([] {
    const auto value = *fixtures::any_everything();
    auto cells = stored_cells(value);
    RC_ASSERT(cells["everything__large"] == std::to_string(value.large));
    RC_ASSERT(cells["everything__huge"] == std::to_string(value.huge));
    RC_ASSERT((cells["everything__nickname"] == "NULL") == !value.nickname);
    for (const auto& [name, text] : cells) RC_ASSERT(is_utf8(text) && text.find('\0') == std::string::npos);
  });
}

TEST_CASE("event table: a contract that grows keeps its columns, and old events have defaults in the new ones") {
  const auto message = sample_v0::encode(sample_v0::event(sample_v0::stored{{true, 1, 2, 3}}));
  const auto before = cells_of(table_named(sample_v0::contract::reflection(), "stored"), message);
  auto after = cells_of(table_named(sample::contract::reflection(), "stored"), message);
  for (const auto& column : before) CHECK(after[column.first] == column.second);
  CHECK(after["everything__count"] == "1");
  CHECK(after["everything__items"] == "[]");
}

TEST_CASE("event table: personal fields are left out unless they are asked for") {
  const auto& orders = commerce::order::contract::reflection();
  const auto message =
      to_message(orders.event_root(), R"({"returnAsked":{"asked":{"id":"r-1","reason":"too small"}}})");
  REQUIRE(message);
  CHECK(!cells_of(table_named(orders, "returnAsked"), *message).contains("asked__reason"));
  CHECK(cells_of(table_named(orders, "returnAsked", true), *message)["asked__reason"] == "too small");
}

TEST_CASE("event table: long names are cut and stay distinct, and PostgreSQL's own columns are avoided") {
  struct_type payload("Noted", "", "", false, {});
  const std::string long_name(70, 'a');
  payload.set_fields({{.name = long_name + "One"}, {.name = long_name + "Two"}, {.name = "xmin"}});
  const event_type event{.name = long_name, .payload = &payload};
  const auto table = schema::table_of(sample::contract::reflection(), event);
  const auto first = table.columns.end() - 3;
  CHECK(table.name.size() == sql_name_bytes_max);
  CHECK(first[0].name.size() == sql_name_bytes_max);
  CHECK(first[0].name != first[1].name);
  CHECK(first[2].name == "xmin_");
}

}  // namespace bv::schema::table_test
