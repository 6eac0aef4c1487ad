// covers: sagas/library/rows.cpp sagas/library/memory_view.cpp
#include <doctest/doctest.h>

#include <bitvelocity/memory_view.hpp>
#include <bitvelocity/testing.hpp>
#include <bitvelocity/view.hpp>
#include <limits>

#include "tests/runtime/common/read_model.hpp"
#include "tests/runtime/node_world.hpp"
#include "tests/sagas/library/board.hpp"

namespace bv::test::board {
namespace {

using texts = std::vector<std::string>;

result<void> on_board(rows& all, const happened<event>& fact) {
  const auto* pin = std::get_if<pinned>(&fact.event);
  if (pin == nullptr) return {};
  all.put(join_key({"n", fact.id, sortable(fact.version)}), notice{pin->text, std::string(fact.principal)});
  return all.update<state>(join_key({"c", fact.id}), [](state& row) { ++row.count; });
}

result<notice_page> list(const list_notices& query, const table& all) {
  notice_page page;
  const auto take = [&](std::string_view, notice row) {
    if (row.text.find(query.containing) == std::string::npos) return false;
    page.items.push_back(std::move(row));
    return true;
  };
  const key_range range{join_key({"n", query.board, ""}), query.descending};
  BV_ASSIGN(page.next_cursor, all.page<notice>(range, query.cursor, query.limit, take));
  return page;
}

result<request_count> count_in_cache(const count_requests&, const table&, node_cache<std::uint32_t>& cache) {
  return request_count{cache.with([](std::uint32_t& requests) { return ++requests; }), 0};
}

domain_view notices() {
  return view("notices", revision{1}).on<contract>(on_board).query<list>().query<count_in_cache>();
}

/// Board "a" has the notices "1" to `count`, between two other boards.
memory_view numbered_notices(int count) {
  memory_view model(notices());
  for (const auto* other : {"A", "ab"}) REQUIRE(model.apply<contract>(other, pinned{"other"}));
  for (int i = 1; i <= count; ++i) REQUIRE(model.apply<contract>("a", pinned{std::to_string(i)}, start, "ada by sam"));
  return model;
}

texts texts_of(const notice_page& page) {
  texts all;
  for (const auto& item : page.items) all.push_back(item.text);
  return all;
}

texts scanned(const memory_view& model, const key_range& range, std::size_t count_max, std::string_view last = {}) {
  texts all;
  REQUIRE(model.contents().scan<notice>(range, count_max, [&](std::string_view, const notice& row) {
    all.push_back(row.text);
    return row.text != last;
  }));
  return all;
}

std::uint32_t requests_seen(const runtime::query_handler& query, std::string_view tenant) {
  return ask<request_count>(query, count_requests{}, "ada", tenant).value().count;
}

}  // namespace

TEST_CASE("view: a handler gets the user on whose behalf a command was sent, and updates rows") {
  const auto model = numbered_notices(3);
  CHECK(model.ask<notice_page>(list_notices{.board = "a"}).value().items.at(0).author == "ada");
  CHECK(model.contents().find<state>("c/a").value().value().count == 3);
  CHECK_FALSE(model.contents().find<state>("c/b").value());
}

TEST_CASE("view: a handler of one kind of event gets no other") {
  const auto on_pin = +[](rows& all, const happened<pinned>& fact) {
    return all.update<notice>(fact.id, [&](notice& row) { row.text += fact.event.text; });
  };
  const auto on_clear = +[](rows& all, const happened<cleared>& fact) -> result<void> {
    all.remove(fact.id);
    return {};
  };
  auto latest = view("latest", revision{1}).on<contract, pinned>(on_pin).on<contract, cleared>(on_clear);
  memory_view model(latest);
  for (const auto& fact : std::vector<event>{pinned{"x"}, cleared{}, pinned{"y"}})
    REQUIRE(model.apply<contract>("a", fact));
  CHECK(model.contents().find<notice>("a").value().value().text == "y");
  CHECK(domain_view(latest).rules->interests().at(0).ordinals == std::vector<std::uint16_t>{0, 1});
  CHECK(domain_view(latest.on<contract>(on_board)).rules->interests().at(0).ordinals.empty());
}

TEST_CASE("view: a structured binding of an event has four names") {
  const happened<int> fact{"a", 2, start, 7, "ada"};
  const auto& [id, number, at, payload] = fact;
  CHECK((id == "a" && number == 2 && at == start && payload == 7));
}

TEST_CASE("view: a cursor continues a page in either direction") {
  const auto model = numbered_notices(5);
  const auto page = [&](const std::optional<std::string>& cursor, bool descending) {
    return model.ask<notice_page>(list_notices{"a", 3, cursor, descending, ""}).value();
  };
  const auto newest = page({}, true);
  CHECK(texts_of(newest) == texts{"5", "4", "3"});
  CHECK(texts_of(page(newest.next_cursor, true)) == texts{"2", "1"});
  CHECK_FALSE(page(newest.next_cursor, true).next_cursor);
  CHECK(texts_of(page(newest.next_cursor, false)) == texts{"4", "5"});
  CHECK(newest.next_cursor == encode_cursor(sortable(3)));
  CHECK(model.ask<notice_page>(list_notices{.board = "a", .cursor = "3"}).error() == invalid_cursor().value());
  CHECK(invalid_cursor().value().code == "cursor_invalid");
  CHECK(decode_cursor(encode_cursor(std::string("\0\xff", 2))).value() == std::string("\0\xff", 2));

  std::vector<notice> first;
  CHECK(model.contents().page("n/a/", {}, 2, first).value() == encode_cursor(sortable(2)));
  CHECK(first.size() == 2);
}

TEST_CASE("view: a filtered page ends after 2,000 rows, with a cursor") {
  const auto model = numbered_notices(2'100);
  list_notices query{.board = "a", .containing = "2050"};
  const auto first = model.ask<notice_page>(query).value();
  CHECK(first.items.empty());
  CHECK(model.rows_read() == 2'001);
  query.cursor = first.next_cursor;
  CHECK(texts_of(model.ask<notice_page>(query).value()) == texts{"2050"});
}

TEST_CASE("view: a scan starts beyond a key, and ends at its bound or when told") {
  const auto model = numbered_notices(400);
  CHECK(scanned(model, {"n/a/", true}, 1'000, "399") == texts{"400", "399"});
  CHECK(model.rows_read() <= 8);
  CHECK(scanned(model, {"n/a/", false, sortable(398)}, 10) == texts{"399", "400"});
  CHECK(scanned(model, {"n/a/", true, sortable(3)}, 10) == texts{"2", "1"});
  texts expected;
  for (int i = 1; i <= 350; ++i) expected.push_back(std::to_string(i));
  CHECK(scanned(model, {"n/a/"}, 350) == expected);
  CHECK(scanned(model, {"n/a/", true}, 1'000).size() == 400);
}

TEST_CASE("view: sortable keys sort as their numbers and times") {
  CHECK(sortable(9) < sortable(10));
  CHECK(sortable(255) < sortable(std::numeric_limits<std::uint64_t>::max()));
  CHECK(sortable(timestamp{-1}) < sortable(timestamp{0}));
  CHECK(sortable(timestamp{0}) < sortable(start));
}

TEST_CASE("view: a query sees its request, its tenant's other read models and signals") {
  known_facts others;
  others.put("notices", "shop/c/a", encode(state{3}));
  runtime::asking request{{"ada by sam"}, start, &others};
  request.open = [](std::string_view text) { return "plain " + std::string(text); };
  request.grants = [](std::string_view scope) { return scope == "board:read:any"; };
  request.signals = [](const entity_key& entity, std::string_view name) {
    return std::vector<runtime::active_signal>{
        {"bob", start, contract::encode(command(typing{entity.text() + " " + std::string(name)}))}};
  };
  const memory_rows stored;
  const table all(stored, "shop", request);
  CHECK(all.principal() == "ada");
  CHECK(all.now() == start);
  CHECK(all.plain("x") == "plain x");
  CHECK(all.has_scope("board:read:any"));
  CHECK_FALSE(all.has_scope("board:write"));
  CHECK(all.lookup<state>("notices", "c/a").value().count == 3);
  CHECK_FALSE(table(stored, "other", request).lookup<state>("notices", "c/a"));
  const auto typists = all.signals<contract, typing>("a");
  REQUIRE(typists.size() == 1);
  CHECK(typists[0].principal == "bob");
  CHECK(typists[0].command.topic == "shop/board/a typing");
  CHECK(all.signals<contract, typing>("no/id").empty());
}

TEST_CASE("view: a cache belongs to one node and tenant, and does not outlive a rebuild") {
  const auto definition = notices();
  storage::memory_disk disk(4);
  node_world world(disk);
  world.start({std::make_shared<sums>()}, {});
  world.add("a", 5);
  REQUIRE(world.row("a") == "5");
  const auto served = world.node->projection_of("sums");
  const auto node = definition.queries.at(1)(served), other_node = definition.queries.at(1)(served);
  CHECK(requests_seen(*node, "a") == 1);
  CHECK(requests_seen(*node, "a") == 2);
  CHECK(requests_seen(*node, "b") == 1);
  CHECK(requests_seen(*other_node, "a") == 1);
  world.add("a", 1);
  CHECK(requests_seen(*node, "a") == 3);
  REQUIRE(world.node->rebuild("sums"));
  world.advance(std::chrono::seconds{1});
  REQUIRE_FALSE(served->status().rebuilding);
  CHECK(requests_seen(*node, "a") == 1);
}

TEST_CASE("view: the cache of the least recently served tenant is evicted") {
  const auto node = notices().queries.at(1)(std::make_shared<memory_rows>());
  requests_seen(*node, "idle");
  for (std::uint32_t i = 1; i < detail::tenant_caches::tenants_max; ++i) {
    CHECK(requests_seen(*node, "busy") == i);
    requests_seen(*node, std::to_string(i));
  }
  CHECK(requests_seen(*node, "idle") == 1);
}

TEST_CASE("view: rows are cached unless the read model opts out") {
  CHECK(notices().rules->caches_rows());
  CHECK_FALSE(domain_view(view("large", revision{1}).uncached_rows()).rules->caches_rows());
}

}  // namespace bv::test::board
