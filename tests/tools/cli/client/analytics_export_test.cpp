#include <doctest/doctest.h>
#include <rapidcheck.h>

#include <boost/json.hpp>
#include <filesystem>
#include <fstream>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "base/schema/ordinal.hpp"
#include "tools/cli/analytics/export_directory.hpp"
#include "tools/cli/analytics/export_format.hpp"
#include "tools/cli/bv/own/scratch_folder.hpp"

namespace bv::tools {
namespace {

schema::event_table exported_item_table() {
  const auto& cart = commerce::cart::contract::reflection();
  return schema::table_of(cart, cart.events()[schema::ordinal_of<commerce::cart::event, commerce::cart::item_added>()]);
}

}  // namespace

TEST_CASE("analytics export: a row is one line of JSON, whatever its text") {
  const auto table = exported_item_table();
  CHECK(rc::check([&](const std::string& sku, std::uint32_t quantity) {
    commerce::cart::item_added added{};
    added.line.sku = sku;
    added.added = quantity;
    const runtime::logged_event event{.shard = storage::shard_id{3},
                                      .offset = storage::event_offset{7},
                                      .entity = entity_key::trusted("default", "cart", "ada"),
                                      .ordinal = table.event->ordinal,
                                      .payload = commerce::cart::contract::encode(commerce::cart::event(added))};
    std::string line;
    RC_ASSERT(append_export_row(line, table, event).has_value());
    RC_ASSERT(line.find('\n') == line.size() - 1);
    const auto row = boost::json::parse(line).as_object();
    RC_ASSERT(std::string(row.at("_event_id").as_string().c_str()) == "3-7");
    RC_ASSERT(row.at("added").to_number<std::uint32_t>() == quantity);
    RC_ASSERT(!row.contains("at"));
  }));
}

TEST_CASE("analytics export: a file belongs to the UTC day of its events") {
  const auto time = parse_rfc3339("2026-11-22T00:59:59.999999999+01:00").value();
  CHECK(export_file_path(exported_item_table(), time, 7) == "cart__item_added/_day=2026-11-21/00000007.jsonl.gz");
}

TEST_CASE("analytics export: the state survives its text, and no truncated text is accepted") {
  export_state state{.options = "--type 'cart'",
                     .cursor = runtime::to_text(runtime::log_cursor{{storage::event_offset{5}}}),
                     .batches = 2,
                     .last_entity = "default/cart/ada",
                     .last_version = 9,
                     .last_time = timestamp{1'766'000'000'000'000'001}};
  add_export_table(state, {.name = "a__b", .columns = {{"amount", schema::column_type::integer}}});
  const auto text = export_state_text(state);
  CHECK(export_state_text(parse_export_state(text).value()) == text);
  for (std::size_t size = 0; size + 1 < text.size(); ++size) CHECK_FALSE(parse_export_state(text.substr(0, size)));
  CHECK_FALSE(parse_export_state(R"({"format":2)" + text.substr(text.find(','))));
}

TEST_CASE("analytics export: a view has old and new columns, also without files") {
  export_state state;
  add_export_table(state, {.name = "a__b", .columns = {{"by", schema::column_type::text}}});
  add_export_table(state, {.name = "a__b", .columns = {{"picture", schema::column_type::binary}}});
  const auto with_files = export_schema_sql(state, [](const std::string&) { return true; });
  CHECK(with_files.find(R"(SELECT "by", unhex("picture") AS "picture", _day)") != std::string::npos);
  CHECK(with_files.find(R"(columns = {"by": 'VARCHAR', "picture": 'VARCHAR'})") != std::string::npos);
  CHECK(export_schema_sql(state, [](const std::string&) {
          return false;
        }).ends_with("NULL::BLOB AS \"picture\", NULL::DATE AS _day WHERE false;\n"));
}

TEST_CASE("analytics export: an interrupted commit is completed or discarded as a whole") {
  const scratch_folder folder(std::filesystem::temp_directory_path());
  const std::filesystem::path root = folder.path();
  const auto open = [&] { return export_directory::open(root).value(); };
  REQUIRE(open().commit({{export_state_file, "old"}}));
  bool is_committed = false;
  SUBCASE("before the commit") {
    std::filesystem::create_directory(root / ".draft");
    std::ofstream(root / ".draft/a,day,1.gz") << "half";
    std::ofstream(root / ".draft/export.json") << "new";
  }
  SUBCASE("while files are moved") {
    std::ofstream(root / "b") << "in the way of a directory";
    const auto directory = open();
    CHECK(export_directory::open(root).error().code == "export_locked");
    CHECK_FALSE(directory.commit({{"a/day/1.gz", "1"}, {"b/day/1.gz", "2"}, {export_state_file, "new"}}));
    CHECK(directory.read_state().value().value() == "old");
    std::filesystem::remove(root / "b");
    is_committed = true;
  }
  const auto directory = open();
  CHECK(directory.read_state().value().value() == (is_committed ? "new" : "old"));
  CHECK(directory.has_files("a", ".gz") == is_committed);
  CHECK(directory.has_files("b", ".gz") == is_committed);
  CHECK(directory.commit({{export_state_file, "next"}}));
}

}  // namespace bv::tools
