// covers: runtime/entities/dispatch.hpp
#include <doctest/doctest.h>

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/memory_view.hpp>
#include <bitvelocity/testing.hpp>

#include "tests/sagas/library/board_rules.hpp"

namespace bv::test::board {

/// Handlers of the whole variants beside the overloads.
namespace guarded {

struct tally {
  int sum = 0, event_count = 0;
};
struct contract {
  using state_type = tally;
  using command_type = command;
  using event_type = event;
};

decision<event> decide(const tally&, const pin& cmd, const context&) { return std::vector<event>{pinned{cmd.text}}; }
decision<event> decide(const tally& current, const command& cmd, const context& ctx);
void evolve(tally& current, const pinned&) { current.sum += 10; }
void evolve(tally& current, const cleared&) { current.sum = 0; }
void evolve(tally& current, const event& evt) {
  ++current.event_count;
  dispatch_event<contract>(current, evt);
}

}  // namespace guarded

TEST_CASE("aggregate: inline turns are allowed only on request") {
  CHECK_FALSE(make_aggregate<contract>()->is_brief());
  CHECK(make_aggregate<contract>(brief_rules{}, 7)->is_brief());
  CHECK(make_aggregate<contract>(brief_rules{}, 7)->revision() == 7);
}

TEST_CASE("dispatch: each command and event reaches its own overload, or else a generic one") {
  scenario<contract> entity(make_aggregate<contract>(), "a");
  entity.given({pinned{"x"}}).when(pin{"y"}).then({pinned{"y"}});
  CHECK(entity.current_state().count == 2);
  entity.when(typing{}).then({cleared{}});
  CHECK(entity.current_state().count == 0);
}

TEST_CASE("dispatch: a handler of the whole variant runs first, and can pass the event on") {
  guarded::tally current;
  runtime::rules::call_evolve<guarded::contract>(current, pinned{});
  CHECK(current.event_count == 1);
  CHECK(current.sum == 10);
}

TEST_CASE("dispatch: a handler of the whole variant does not stand in for a missing overload") {
  using namespace runtime::rules::exact;
  CHECK(has_decide<guarded::tally, pin>);
  CHECK_FALSE(has_decide<guarded::tally, typing>);
  CHECK_FALSE(has_evolve<guarded::tally, notice>);
}

TEST_CASE("dispatch: a read model's overloads get each event with its entity and version") {
  const auto on_pinned = [](rows& all, const happened<pinned>& fact) -> result<void> {
    all.put(fact.id, notice{fact.event.text + std::to_string(fact.version), std::string(fact.principal)});
    return {};
  };
  const auto on_cleared = [](rows& all, const happened<cleared>& fact) -> result<void> {
    all.remove(fact.id);
    return {};
  };
  memory_view model(view("latest", revision{1}).on_each<contract>(overloaded{on_pinned, on_cleared}));
  REQUIRE(model.apply<contract>("a", pinned{"x"}, start, "ada"));
  CHECK(model.contents().find<notice>("a").value() == notice{"x1", "ada"});
  REQUIRE(model.apply<contract>("a", cleared{}));
  CHECK_FALSE(model.contents().find<notice>("a").value());
  CHECK_FALSE(detail::has_view_handler<decltype(on_pinned), cleared>);
}

}  // namespace bv::test::board
