// covers: protocols/edge/door/places.cpp protocols/edge/receipts/saga_end.cpp
// covers: protocols/edge/rights/authorize.cpp
// covers: protocols/edge/door/owners.cpp
#include "protocols/edge/door/guard.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <vector>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "actors/wallet/contracts/account.hpp"
#include "actors/wallet/contracts/intent.hpp"
#include "base/schema/sagas/saga.hpp"
#include "protocols/edge/principal.hpp"
#include "tests/base/schema/fixtures/sample.hpp"

namespace edge_tests {

using namespace bv;
using fixtures::sample::contract;
using sample_command = fixtures::sample::command;

namespace {

/// Stands for the runtime, and accepts all that gets there.
class behind final : public runtime::gateway {
 public:
  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    last = std::move(request);
    if (const auto first = std::exchange(before_next, {})) first();
    if (refusal) return answer(failure(*refusal));
    if (holds) return held.push_back(std::move(answer));
    if (last->expected_version && *last->expected_version != seen(last->entity).version)
      return answer(failure(error_kind::precondition_failed, "version_mismatch", "it is another"));
    answer(runtime::receipt{.version = 1, .events = {}});
  }
  void view(runtime::view_request request, runtime::view_handler answer) override {
    looked_at.push_back(request);
    if (const auto failed = std::exchange(view_failure, {})) return answer(failure(*failed));
    if (before_look) before_look(request);
    answer(seen(request.entity));
  }
  runtime::entity_view seen(const entity_key& entity) { return states[std::string(entity.type_and_id())]; }

  std::optional<runtime::command_request> last;
  std::optional<error> refusal;
  std::optional<error> view_failure;  ///< of the next view
  std::vector<runtime::view_request> looked_at;
  std::map<std::string, runtime::entity_view> states;
  std::function<void()> before_next;  ///< command
  std::function<void(const runtime::view_request&)> before_look;
  bool holds = false;
  std::vector<runtime::receipt_handler> held;
};

edge::caller named(const edge::guard& at, std::string_view principal, std::string_view wire = "test") {
  return at.callers().identify({.wire = wire, .user = principal}).value();
}
edge::caller with(const edge::guard& at, std::string_view principal, const std::vector<std::string>& scopes,
                  timestamp until = {}) {
  return at.callers().identify({.wire = "test", .token = edge::dev_token(principal, scopes, until)}).value();
}

struct door {
  behind node;
  edge::guard guard{node, {&contract::reflection()}, {.operators = {"boss"}}};

  result<runtime::receipt> ask(const std::string& principal, bytes command, const std::string& type = "sample") {
    node.last.reset();
    result<runtime::receipt> told = failure(error_kind::timeout, "silent", "nobody has answered");
    guard.ask(named(guard, principal),
              {.entity = entity_key::trusted("default", type, "s1"),
               .command = std::move(command),
               .command_id = {},
               .from = {},
               .deadline = {},
               .expected_version = {}},
              [&](auto answer) { told = std::move(answer); });
    return told;
  }
  std::string code(const std::string& principal, sample_command command) {
    const auto told = ask(principal, contract::encode(command));
    CHECK(told.has_value() == node.last.has_value());
    return told ? "" : told.error().code;
  }
};

namespace cart = commerce::cart;
namespace inventory = commerce::inventory;
namespace order = commerce::order;
namespace account = payments::account;
namespace intent = payments::intent;

/// The same with contracts of the shop.
struct shop_door {
  behind node;
  timestamp now{7};
  edge::guard guard{node,
                    {&cart::contract::reflection(), &inventory::contract::reflection(), &order::contract::reflection(),
                     &account::contract::reflection(), &intent::contract::reflection()},
                    {.operators = {"boss"}, .now = [this] { return now; }, .in_flight_per_shard_max = 10}};

  /// The code that he is refused with.
  template <class Contract>
  std::string told(const edge::caller& who, std::string_view id, typename Contract::command_type command) {
    std::string code = "silent";
    guard.ask(who,
              {.entity = entity_key::trusted("default", Contract::reflection().name(), id),
               .command = Contract::encode(command)},
              [&](const auto& answer) { code = answer ? "" : answer.error().code; });
    return code;
  }
  std::string sees(const edge::caller& who, std::string_view entity) {
    std::string code = "silent";
    guard.view(who, {.entity = guard.contracts().entity(entity, who.tenant()).value()},
               [&](const auto& seen) { code = seen ? "" : seen.error().code; });
    return code;
  }

  template <class Contract>
  result<runtime::receipt> ask(const std::string& principal, std::string_view id,
                               typename Contract::command_type command, std::string command_id = {}) {
    result<runtime::receipt> told = failure(error_kind::timeout, "silent", "nobody has answered");
    guard.ask(named(guard, principal),
              {.entity = entity_key::trusted("default", Contract::reflection().name(), id),
               .command = Contract::encode(command),
               .command_id = std::move(command_id),
               .from = {},
               .deadline = {},
               .expected_version = {}},
              [&](auto answer) { told = std::move(answer); });
    return told;
  }
};

}  // namespace

TEST_CASE(
    "guard: whoever made it is the entity's to know; it is told who runs the platform, and nobody says so "
    "himself") {
  shop_door in;
  const inventory::command release = inventory::release{"r-1"};
  REQUIRE(in.ask<inventory::contract>("boss", "MUG", release).has_value());
  CHECK(in.node.last->from.is_operator);
  REQUIRE(in.ask<inventory::contract>("eve", "MUG", release).has_value());
  CHECK_FALSE(in.node.last->from.is_operator);
  in.guard.ask(named(in.guard, "eve"),
               {.entity = entity_key::trusted("default", "inventory", "MUG"),
                .command = inventory::contract::encode(release),
                .command_id = {},
                .from = {.principal = "boss", .is_operator = true, .source = runtime::origin::saga},
                .deadline = {},
                .expected_version = {}},
               [](const auto&) {});
  CHECK_FALSE(in.node.last->from.is_operator);
  CHECK(in.node.last->from.principal == "eve");
  CHECK(in.node.last->from.source == runtime::origin::credential);
}

TEST_CASE("guard: a receipt says where that is which was made, once it can be seen") {
  shop_door in;
  const auto told = in.ask<cart::contract>("ann", "ann", cart::checkout{"o#1"});
  REQUIRE(told.has_value());
  CHECK(told->location == "/api/orders/o%231");
  REQUIRE(in.node.looked_at.size() == 1);
  CHECK(in.node.looked_at[0].entity.text() == "default/order/o#1");
  CHECK(in.node.looked_at[0].at_least == 1);
  CHECK(in.node.looked_at[0].deadline == timestamp{7} + std::chrono::seconds{1});
  CHECK(in.ask<order::contract>("ann", "o-1", order::request_refund{})->location == "/api/orders/o-1");
  CHECK(in.ask<cart::contract>("ann", "ann", cart::clear{})->location.empty());
  CHECK(in.node.looked_at.size() == 1);
}

TEST_CASE("guard: an id of one's own has the characters of ids, and nothing that belongs to the platform") {
  shop_door in;
  for (const auto* bad : {"o~refund", "a/b", "a b", "\xC3\xA9"}) {
    CAPTURE(bad);
    const auto told = in.ask<cart::contract>("ann", "ann", cart::checkout{bad});
    REQUIRE_FALSE(told.has_value());
    CHECK(told.error().code == "bad_id");
    CHECK(told.error().context == "orderId");
  }
  CHECK_FALSE(in.node.last.has_value());
}

TEST_CASE("guard: an id that is taken is refused as such, a command id that comes again as before") {
  shop_door in;
  in.node.refusal = error{error_kind::conflict, "command_id_reused", "used", {}};
  CHECK(in.ask<cart::contract>("ann", "ann", cart::checkout{"o-1"}, edge::own_command_id("ann", "o-1")).error().code ==
        "id_taken");
  CHECK(in.ask<cart::contract>("ann", "ann", cart::checkout{"o-1"}, "http/ann/k").error().code == "command_id_reused");
}

TEST_CASE("guard: what is for operators is refused to others, by its name") {
  door in;
  CHECK(in.code("boss", fixtures::sample::audit{}).empty());
  CHECK(in.code("ann", fixtures::sample::audit{}) == "forbidden");
  const auto refused = in.ask("ann", contract::encode(sample_command{fixtures::sample::audit{}}));
  CHECK(refused.error().kind == error_kind::forbidden);
  CHECK(refused.error().message ==
        "sample accepts 'audit' from operators only: callers with the role admin or, in auth mode dev, those listed in "
        "[auth] operators");
}

TEST_CASE("guard: what is for sagas is refused to everybody outside") {
  door in;
  for (const auto* who : {"ann", "boss", ""}) {
    CAPTURE(who);
    CHECK(in.code(who, fixtures::sample::correct{}) == "forbidden");
    CHECK(in.code(who, fixtures::sample::close{}) == "unknown_command");
    CHECK(in.code(who, fixtures::sample::open{}).empty());
  }
}

TEST_CASE("guard: nobody outside is the system") {
  door in;
  REQUIRE(in.code("", fixtures::sample::open{}).empty());
  CHECK(in.node.last->from.principal == "anonymous");
}

TEST_CASE("guard: what is no message, or of nothing that it knows, does not get to the runtime") {
  door in;
  for (const auto* bad : {"", "nonsense", "12345678"}) CHECK(in.ask("ann", bad).error().code == "malformed_message");
  CHECK(in.ask("ann", "anything", "unheard_of").error().code == "unknown_type");
  CHECK(in.ask("ann", order::contract::encode(order::command(order::record_refund{}))).error().code ==
        "unknown_member");
  CHECK_FALSE(in.node.last.has_value());
}

TEST_CASE("guard: each command and each state takes its scope") {
  shop_door in;
  const auto reader = with(in.guard, "ann", {"cart:read"});
  CHECK(in.sees(reader, "cart/ann").empty());
  CHECK(in.sees(reader, "inventory/MUG") == "scope_missing");
  CHECK(in.told<cart::contract>(reader, "ann", cart::clear{}) == "scope_missing");
  CHECK_FALSE(in.node.last.has_value());
  CHECK(in.told<cart::contract>(with(in.guard, "ann", {"cart:manage"}), "ann", cart::clear{}).empty());
}

TEST_CASE("guard: what has somebody's id is his, and nothing is looked up for that") {
  shop_door in;
  CHECK(in.told<cart::contract>(with(in.guard, "eve", {"*"}), "ann", cart::clear{}) == "not_yours");
  CHECK(in.sees(with(in.guard, "eve", {"*"}), "cart/ann") == "not_yours");
  CHECK(in.told<cart::contract>(with(in.guard, "eve", {"cart:manage:any"}), "ann", cart::clear{}).empty());
  CHECK(in.told<account::contract>(with(in.guard, "ann", {"*"}), "ann", account::release{"h"}).empty());
  CHECK(in.node.looked_at.empty());
}

TEST_CASE("guard: whose the others are, their state says, or that of the accounts which it names") {
  shop_door in;
  in.node.states["order/o1"] = {1, encode(order::state{.customer = "ann"})};
  in.node.states["order/nobodys"] = {1, encode(order::state{})};
  in.node.states["account/m-1"] = {1, encode(account::state{.owner = "baker"})};
  in.node.states["account/ann"] = {1, encode(account::state{.owner = "ann"})};
  in.node.states["intent/p1"] = {1, encode(intent::state{.from = "ann", .to = "m-1"})};
  const auto ann = with(in.guard, "ann", {"*"}), baker = with(in.guard, "baker", {"*"}),
             eve = with(in.guard, "eve", {"*"});
  CHECK(in.told<order::contract>(eve, "o1", order::request_refund{}) == "not_yours");
  CHECK_FALSE(in.node.last.has_value());
  CHECK(in.told<order::contract>(ann, "o1", order::request_refund{}).empty());
  CHECK(in.sees(ann, "order/o1").empty());
  CHECK(in.sees(eve, "order/o1") == "not_yours");
  CHECK(in.sees(ann, "order/nobodys") == "not_yours");
  CHECK(in.sees(ann, "intent/p1").empty());
  CHECK(in.sees(baker, "intent/p1").empty());
  CHECK(in.sees(eve, "intent/p1") == "not_yours");
}

TEST_CASE("guard: what is nobody's yet anybody may make, but a command never lands in what another has just made") {
  shop_door in;
  const auto eve = with(in.guard, "eve", {"*"});
  CHECK(in.told<account::contract>(eve, "m-1", account::open_merchant{"Mine", "USD"}).empty());
  CHECK(in.node.last->expected_version == 0u);
  for (const auto& [owner, code] : {std::pair("ann", "not_yours"), std::pair("eve", "")}) {
    in.node.before_next = [&in, owner = owner] {
      in.node.states[std::string("order/") + owner] = {1, encode(order::state{.customer = owner})};
    };
    CHECK(in.told<order::contract>(eve, owner, order::request_refund{}) == code);
  }
}

TEST_CASE("guard: a token counts until it expires, also on a connection that stays") {
  shop_door in;
  const timestamp until{5'000'000'000};
  const auto ann = with(in.guard, "ann", {"*"}, until);
  CHECK(in.sees(ann, "cart/ann").empty());
  in.now = until;
  CHECK(in.sees(ann, "cart/ann") == "token_expired");
  CHECK(in.told<cart::contract>(ann, "ann", cart::clear{}) == "token_expired");
}

TEST_CASE("guard: who floods a shard is refused, while others and operators get through") {
  shop_door in;
  in.node.holds = true;
  const auto ask = [&](std::string_view who) {
    const auto code = std::make_shared<std::string>("under way");
    in.guard.ask(
        named(in.guard, who),
        {.entity = entity_key::trusted("default", "cart", "a"), .command = encode(cart::command(cart::clear{}))},
        [code](const auto& answer) { *code = answer ? "" : answer.error().code; });
    return *code;
  };
  for (int i = 0; i < 5; ++i) CHECK(ask("noisy") == "under way");
  CHECK(ask("noisy") == "overloaded");
  CHECK(in.sees(named(in.guard, "noisy"), "cart/a") == "overloaded");
  CHECK(ask("ann") == "under way");
  for (int i = 0; i < 20; ++i) CHECK(ask("boss") == "under way");
  for (const auto& answer : std::exchange(in.node.held, {})) answer(runtime::receipt{});
  CHECK(ask("noisy") == "under way");
}

TEST_CASE("guard: who waits is told what has come of a saga once it has ended, if that is his to see") {
  namespace run = sagas::run;
  shop_door door;
  std::vector<run::status> to_come;
  door.node.before_look = [&](const runtime::view_request& look) {
    if (look.entity.type_and_id() != "saga/checkout-o1" || to_come.empty()) return;
    CHECK(look.deadline == door.now + std::chrono::seconds{5});
    auto& saga = door.node.states["saga/checkout-o1"];
    CHECK(look.at_least == saga.version + 1);
    saga = {saga.version + 3, run::contract::encode(run::state{.status = to_come.front()})};
    to_come.erase(to_come.begin());
  };
  const auto shown = [&](std::vector<run::status> way, const std::string& customer = "ann") {
    to_come = std::move(way);
    door.node.states = {{"order/o1", {3, order::contract::encode(order::state{.customer = customer})}}};
    std::string what = "silent";
    door.guard.ask_and_wait(with(door.guard, "ann", {"*"}),
                            {.entity = entity_key::trusted("default", "cart", "ann"),
                             .command = cart::contract::encode(cart::command(cart::checkout{"o1"}))},
                            std::chrono::seconds{5}, [&](const result<edge::ending>& end) {
                              what = !end ? end.error().code : end->of ? end->of->name() : end->told.location;
                            });
    return what;
  };
  for (int more_than_his_share = 0; more_than_his_share < 12; ++more_than_his_share)
    CHECK(shown({run::status::running, run::status::running, run::status::completed}) == "order");
  CHECK(shown({run::status::compensating, run::status::compensated}) == "order");
  door.node.before_next = [&] { door.node.view_failure = error{error_kind::timeout, "leadership_lost", ""}; };
  CHECK(shown({run::status::completed}) == "order");
  CHECK_FALSE(door.node.view_failure.has_value());
  CHECK(shown({run::status::running}) == "/api/orders/o1");
  CHECK(shown({run::status::parked}) == "/api/orders/o1");
  CHECK(shown({run::status::completed}, "bob") == "/api/orders/o1");
}

TEST_CASE("guard: waiting for a saga asks only for the state that it shows") {
  for (const auto phase : {runtime::process_phase::ended, runtime::process_phase::stopped}) {
    shop_door door;
    door.node.states = {{"order/o1", {3, order::contract::encode(order::state{.customer = "ann"})}},
                        {"saga/checkout-o1", {.version = 7, .state = {}, .phase = phase}}};
    std::optional<edge::ending> outcome;
    door.guard.ask_and_wait(with(door.guard, "ann", {"*"}),
                            {.entity = entity_key::trusted("default", "cart", "ann"),
                             .command = cart::contract::encode(cart::command(cart::checkout{"o1"}))},
                            std::chrono::seconds{5}, [&](const result<edge::ending>& end) { outcome = end.value(); });
    REQUIRE(outcome.has_value());
    const bool ended = phase == runtime::process_phase::ended;
    CHECK((outcome->of != nullptr) == ended);
    CHECK(outcome->told.location == "/api/orders/o1");
    CHECK(std::ranges::count(door.node.looked_at, false, &runtime::view_request::without_state) == (ended ? 1 : 0));
  }
}

TEST_CASE("guard: a user's signal reaches a saga only as a command that an earlier release rejects") {
  namespace run = sagas::run;
  behind node;
  const edge::guard guard{node, {&run::contract::reflection()}, {.operators = {"boss"}}};
  const run::receive signal{"returned", "dock 4"};
  const auto sent_by = [&](const edge::caller& who) {
    std::string code;
    guard.ask(who,
              {.entity = entity_key::trusted("default", "saga", "ride-1"), .command = run::contract::encode(signal)},
              [&](const auto& response) { code = response ? node.last->command : response.error().code; });
    return code;
  };
  const auto from_user = run::contract::encode(run::receive_from_user{signal, {}});
  CHECK(sent_by(with(guard, "boss", {"saga:manage"})) == run::contract::encode(signal));
  CHECK(sent_by(with(guard, "boss", {"saga:signal"})) == from_user);
  CHECK(sent_by(with(guard, "ann", {"*:any"})) == from_user);
  CHECK(sent_by(with(guard, "ann", {"saga:manage:any"})) == "forbidden");
  node.refusal = error{error_kind::invalid, "unknown_member", "an earlier release"};
  CHECK(sent_by(named(guard, "ann")) == "cluster_upgrading");
}

}  // namespace edge_tests
