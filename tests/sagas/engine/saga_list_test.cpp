#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <random>

#include "base/schema/sagas/saga_list.hpp"
#include "sagas/engine/saga_list.hpp"
#include "tests/sagas/engine/saga_world.hpp"
#include "tests/sagas/engine/shop.hpp"
#include "tests/sagas/engine/workflows.hpp"

namespace bv::sagas::testing {
namespace {

using namespace std::chrono_literals;

/// A projection's table in a map.
class rows_in_memory final : public runtime::projection_rows, public runtime::projection_view {
 public:
  result<std::optional<bytes>> get(bytes_view key) const override {
    const auto found = rows_.find(bytes(key));
    if (found == rows_.end()) return std::nullopt;
    return found->second;
  }
  void put(bytes key, bytes value) override { rows_[std::move(key)] = std::move(value); }
  void remove(bytes key) override { rows_.erase(key); }
  result<void> scan(bytes_view from, bytes_view until, bool,
                    const std::function<bool(bytes_view, bytes_view)>& visit) const override {
    for (auto i = rows_.lower_bound(bytes(from)); i != rows_.end() && i->first < until; ++i)
      if (!visit(i->first, i->second)) break;
    return {};
  }
  runtime::projection_status status() const override { return {.name = "saga_list", .events_behind = 3}; }

 private:
  std::map<bytes, bytes> rows_;
};

class list_of_sagas {
 public:
  void follow(const saga_world& world, const std::string& id) {
    std::uint64_t version = 0;
    for (const auto& event : world.history(id)) see(id, ++version, event);
  }
  void see(const std::string& id, std::uint64_t version, const run::event& event) {
    runtime::logged_event logged;
    logged.entity = entity_key::trusted("default", "saga", id);
    logged.version = version;
    logged.ordinal = static_cast<std::uint16_t>(event.index());
    logged.payload = run::contract::encode(event);
    REQUIRE(saga_view().rules->apply(logged, *rows_));
  }
  template <class Query>
  saga_list::saga_page ask(const Query& query, std::string_view tenant = "default") {
    const auto handler = saga_view().queries[std::is_same_v<Query, saga_list::list_sagas> ? 0 : 1](rows_);
    const auto answer = handler->answer(encode(query), {}, tenant);
    REQUIRE(answer);
    saga_list::saga_page page;
    REQUIRE(decode(*answer, page));
    return page;
  }
  result<bytes> ask_raw(const saga_list::list_sagas& query) {
    return saga_view().queries[0](rows_)->answer(encode(query), {}, "default");
  }

 private:
  std::shared_ptr<rows_in_memory> rows_ = std::make_shared<rows_in_memory>();
};

std::vector<std::string> ids_of(const saga_list::saga_page& page) {
  std::vector<std::string> ids;
  for (const auto& row : page.items) ids.push_back(row.id);
  return ids;
}

TEST_CASE("saga list: sagas are found by status and definition, newest first, page by page") {
  definition other = sale();
  other.name = "other";
  saga_world world({sale(), other});
  world.add_service("bank");
  world.participants = [](const seen_call& call) {
    if (call.body == "charge B2") return reaction::refuse("card_declined");
    return call.body.starts_with("ship") && call.who == "order/B3" ? reaction::refuse("no_van") : reaction::ok();
  };
  list_of_sagas list;
  for (const char* id : {"B1", "B2", "B3", "B4"}) {
    const std::string name = id == std::string("B4") ? "other" : "sale";
    REQUIRE(world.start(name, id, basket{id, {}}));
    world.run_until_quiet();
    world.run_for(1s);
    list.follow(world, saga_id(name, id));
  }
  using strings = std::vector<std::string>;
  const auto all = list.ask(saga_list::list_sagas{});
  CHECK(ids_of(all) == strings{"other-B4", "sale-B3", "sale-B2", "sale-B1"});
  CHECK(all.lag == 3);
  CHECK(!all.next_cursor);
  CHECK(all.items[1].status == run::status::parked);
  CHECK(all.items[2].status == run::status::compensated);
  CHECK(all.items[2].code == "card_declined");
  CHECK(all.items[2].step == "charge");
  CHECK(ids_of(list.ask(saga_list::list_sagas{.status = run::status::completed})) == strings{"other-B4", "sale-B1"});
  CHECK(list.ask(saga_list::list_sagas{.status = run::status::running}).items.empty());
  CHECK(ids_of(list.ask(saga_list::list_sagas{.definition = "other"})) == strings{"other-B4"});
  CHECK(ids_of(list.ask(saga_list::list_dead_letters{})) == strings{"sale-B3"});
  CHECK(list.ask(saga_list::list_sagas{}, "elsewhere").items.empty());

  const auto first = list.ask(saga_list::list_sagas{.limit = 3});
  CHECK(first.items.size() == 3);
  REQUIRE(first.next_cursor);
  const auto rest = list.ask(saga_list::list_sagas{.limit = 3, .cursor = first.next_cursor});
  CHECK(ids_of(rest) == strings{"sale-B1"});
  CHECK(!rest.next_cursor);
  CHECK(list.ask_raw(saga_list::list_sagas{.cursor = "zz"}).error().code == "cursor_invalid");
}

TEST_CASE("saga list: a status has full pages, and no cursor on the last, however many other sagas there are") {
  list_of_sagas list;
  for (std::int64_t number = 1; number <= 2'100; ++number) {
    const auto id = "sale-" + std::to_string(number);
    run::started started{};
    started.at = timestamp{number};
    list.see(id, 1, started);
    if (number >= 2 && number <= 5) list.see(id, 2, run::completed{});
  }
  saga_list::list_sagas query{.status = run::status::completed, .limit = 2};
  const auto first = list.ask(query);
  CHECK(ids_of(first) == std::vector<std::string>{"sale-5", "sale-4"});
  query.cursor = first.next_cursor;
  const auto last = list.ask(query);
  CHECK(ids_of(last) == std::vector<std::string>{"sale-3", "sale-2"});
  CHECK(!last.next_cursor);
}

TEST_CASE("saga list: a workflow is listed from its start, with the version of its current iteration") {
  const auto loop = [](test_run& run) {
    run.sleep(1h);
    return workflow_continuation{run.input()};
  };
  saga_world world({workflow_of("loop", loop)});
  REQUIRE(world.tell("loop-early", run::receive{"go", ""}));
  start_workflow(world, "loop");
  world.install({workflow_of("loop", loop), workflow_of("loop", loop, 2)});
  world.crash();
  world.run_for(150min);
  list_of_sagas list;
  list.follow(world, "loop-early");
  list.follow(world, "loop-1");
  const auto rows = list.ask(saga_list::list_sagas{}).items;
  REQUIRE(rows.size() == 1);
  CHECK(rows[0].status == run::status::running);
  CHECK(rows[0].version == 2);
}

TEST_CASE("saga list: any combination of filters finds the same runs as a scan, page by page") {
  std::mt19937 random(78);
  const auto one_of = [&](const char* prefix, unsigned count) { return prefix + std::to_string(random() % count); };
  list_of_sagas list;
  for (int number = 0; number < 300; ++number) {
    const auto id = "run-" + std::to_string(number);
    const run::started start{.definition = one_of("saga", 2), .at = timestamp{number + 1}, .parent = one_of("p", 3)};
    std::uint64_t version = 0;
    list.see(id, ++version, start);
    for (auto changes = random() % 3; changes > 0; --changes)
      list.see(id, ++version, run::attributes_changed{{{"a", one_of("", 3)}, {"b", one_of("", 2)}}});
    if (random() % 2 == 0) list.see(id, ++version, run::compensated{});
    if (random() % 4 == 0) list.see(id, ++version, run::restarted{start});
  }
  const auto all_pages = [&](saga_list::list_sagas query) {
    std::vector<saga_list::saga_row> rows;
    do {
      const auto page = list.ask(query);
      rows.insert(rows.end(), page.items.begin(), page.items.end());
      query.cursor = page.next_cursor;
    } while (query.cursor);
    return rows;
  };
  const auto all = all_pages({});
  REQUIRE(all.size() == 300);
  for (int round = 0; round < 200; ++round) {
    saga_list::list_sagas query{.limit = static_cast<std::uint32_t>(1 + random() % 9)};
    if (random() % 2 == 0) query.status = random() % 2 == 0 ? run::status::running : run::status::compensated;
    if (random() % 2 == 0) query.definition = one_of("saga", 2);
    if (random() % 2 == 0) query.parent = one_of("p", 4);
    for (const auto* name : {"a=", "b="})
      if (random() % 2 == 0) query.attribute.push_back(one_of(name, 3));
    auto expected = all;
    std::erase_if(expected, [&](const saga_list::saga_row& row) {
      const auto lacks = [&](const std::string& text) {
        return std::ranges::count(row.attributes, run::attribute{text.substr(0, 1), text.substr(2)}) == 0;
      };
      return (query.status != run::status::unstarted && row.status != query.status) ||
             (query.definition && row.definition != *query.definition) ||
             (query.parent && row.parent != query.parent) || std::ranges::any_of(query.attribute, lacks);
    });
    CAPTURE(round);
    CHECK(ids_of({.items = all_pages(query)}) == ids_of({.items = expected}));
  }
}

}  // namespace
}  // namespace bv::sagas::testing
