// covers: protocols/rpc/named.cpp
#include <doctest/doctest.h>

#include <boost/json.hpp>

#include "base/schema/ordinal.hpp"
#include "protocols/rpc/named.hpp"
#include "tests/tools/repl/terminal/fake_node.hpp"
#include "tools/cli/client/entity_commands.hpp"
#include "tools/cli/client/events_command.hpp"
#include "tools/cli/client/saga_commands.hpp"
#include "tools/cli/sagas/repair_commands.hpp"

namespace client_tests {

using namespace bv;
using namespace bv::tools;

namespace {

struct shell {
  std::shared_ptr<repl::test::fake_node::told> told = std::make_shared<repl::test::fake_node::told>();
  repl::test::fake_node node{told};
  std::string out, remarks;
  int ids = 0;
  client_manner how{.on = {.width = 100},
                    .write = [this](std::string_view text) { out += text; },
                    .remark = [this](std::string_view text) { remarks.append(text).append("\n"); },
                    .fresh_id = [this] { return "id-" + std::to_string(++ids); },
                    .now = [] { return timestamp{1'000}; }};

  runtime::logged_event added(const char* id, std::uint32_t quantity, std::uint64_t offset) const {
    commerce::cart::item_added event{};
    event.line.sku = "MUG-1";
    event.added = quantity;
    return {.shard = storage::shard_id{0},
            .offset = storage::event_offset{offset},
            .entity = entity_key::trusted("default", "cart", id),
            .version = offset,
            .ordinal = schema::ordinal_of<commerce::cart::event, commerce::cart::item_added>(),
            .payload = commerce::cart::contract::encode(commerce::cart::event(event)),
            .at = timestamp{1'766'000'000'000'000'000}};
  }
};

const error broken{error_kind::timeout, "connection_lost", "the node is gone"};

std::string code_of(const result<void>& outcome) { return outcome ? "" : outcome.error().code; }

}  // namespace

TEST_CASE("bv ask: sends the command and says what came of it") {
  shell with;
  REQUIRE(run_ask(with.node,
                  {.entity = "cart/alice", .command = "add_item", .fields = R"({"sku":"MUG-1","quantity":2})"},
                  with.how));
  CHECK(with.out == "cart/alice is at version 1: item_added\n");
  REQUIRE(with.told->commands.size() == 1);
  const auto& sent = with.told->commands.front();
  CHECK(sent.entity.text() == "default/cart/alice");
  CHECK(sent.command_id == "id-1");
  CHECK(sent.deadline == timestamp{10'000'001'000});
}

TEST_CASE("bv ask: what the edge makes is made and told, as text and as JSON") {
  shell with;
  REQUIRE(run_ask(with.node, {.entity = "cart/alice", .command = "checkout"}, with.how));
  CHECK(with.out == "cart/alice is at version 1: item_added\norderId id-2\n");
  with.out.clear();
  with.how.on.json = true;
  REQUIRE(run_ask(with.node, {.entity = "cart/alice", .command = "checkout", .command_id = "mine"}, with.how));
  // With a command ID, the generated ID is derived from it, so that a repeated command is the same command.
  CHECK(with.out == R"({"type":"cart","id":"alice","version":1,"events":["ecommerce.cart.item_added.v1"],)"
                    R"("orderId":"f79ed597e1723fcbdfd4f240c649d85c"})"
                    "\n");
  CHECK(with.told->commands.back().command_id == "mine");
}

TEST_CASE("bv ask: a slip is told with the name that was meant, and nothing is sent") {
  shell with;
  const auto failed = [&](const char* entity, const char* command, const char* fields) {
    const auto outcome = run_ask(with.node, {.entity = entity, .command = command, .fields = fields}, with.how);
    REQUIRE_FALSE(outcome);
    CHECK(outcome.error().kind == error_kind::invalid);
    return describe(outcome.error());
  };
  CHECK(failed("carts/alice", "clear", "") ==
        "unknown_type: there is no type 'carts'; did you mean 'cart'? (carts/alice)");
  CHECK(failed("cart/alice", "addItm", "") ==
        "unknown_command: cart has no command 'addItm'; did you mean 'addItem'? (addItm)");
  CHECK(failed("cart/alice", "expire", "") ==
        "unknown_command: cart accepts 'expire' from timers and sagas only (expire)");
  CHECK(failed("cart", "clear", "") == "bad_entity: specify the entity as TYPE/ID, such as note/alice (cart)");
  CHECK(failed("cart/a b", "clear", "").find("bad") != std::string::npos);
  CHECK(failed("cart/alice", "addItem", R"({"skuu":"MUG-1"})").find("sku") != std::string::npos);
  CHECK(with.told->commands.empty());
}

TEST_CASE("bv ask: a refusal is the node's own") {
  shell with;
  with.told->receipt = failure(error_kind::conflict, "cart_full", "a cart holds at most 100 lines");
  CHECK(code_of(run_ask(with.node, {.entity = "cart/alice", .command = "clear"}, with.how)) == "cart_full");
}

TEST_CASE("bv get: prints the state, and fails if there is none") {
  shell with;
  CHECK(code_of(run_get(with.node, {.entity = "cart/alice"}, with.how)) == "not_found");
  commerce::cart::state state;
  state.checking_out = "o-1";
  with.told->view = runtime::entity_view{.version = 3, .state = commerce::cart::contract::encode(state)};
  REQUIRE(run_get(with.node, {.entity = "cart/alice"}, with.how));
  CHECK(with.out == "lines        none\ncheckingOut  o-1\nquotes       none\n");
}

TEST_CASE("bv get --watch: prints a state once, and again only when it has changed") {
  shell with;
  with.told->view =
      runtime::entity_view{.version = 3, .state = commerce::cart::contract::encode(commerce::cart::state{})};
  with.told->events = {with.added("alice", 1, 1)};
  with.told->breaks = {broken};
  with.how.on.json = true;
  CHECK(code_of(run_get(with.node, {.entity = "cart/alice", .watch = true}, with.how)) == "connection_lost");
  CHECK(std::count(with.out.begin(), with.out.end(), '\n') <= 1);
}

TEST_CASE("bv events: all until now, of a type or an entity, as lines") {
  shell with;
  with.told->events = {with.added("alice", 1, 1), with.added("bob", 2, 2)};
  with.how.on = {};  // a pipe: nothing is cut
  REQUIRE(run_events(with.node, {.types = {"cart"}, .entity = "cart/bob"}, with.how));
  CHECK(with.out.find("cart/alice") == std::string::npos);
  CHECK(with.out.find("cart/bob") != std::string::npos);
  CHECK(with.out.find("added=2") != std::string::npos);
  const auto& asked = with.told->followed.back();
  REQUIRE(asked.wanted.size() == 1);
  CHECK(asked.wanted.front().type == "cart");
  CHECK(asked.after == to_text(runtime::log_cursor{{storage::event_offset{0}}}));
}

TEST_CASE("bv events: as JSON they are the envelopes that every channel carries, one a line") {
  shell with;
  with.how.on.json = true;
  with.told->events = {with.added("alice", 1, 1), with.added("bob", 2, 2)};
  REQUIRE(run_events(with.node, {.count_max = 1}, with.how));
  CHECK(std::count(with.out.begin(), with.out.end(), '\n') == 1);
  CHECK(boost::json::parse(with.out).at("eventType") == "ecommerce.cart.item_added.v1");
}

TEST_CASE("bv events --follow: from now on, until what the node says ends it") {
  shell with;
  with.told->events = {with.added("alice", 1, 1), with.added("bob", 2, 2)};
  with.told->breaks = {{error_kind::internal, "log_damaged", "it can't be read"}};
  CHECK(code_of(run_events(with.node, {.follow = true}, with.how)) == "log_damaged");
  CHECK(std::count(with.out.begin(), with.out.end(), '\n') == 2);
  CHECK(with.told->followed.front().after.empty());
}

TEST_CASE("bv events: types by their full name, their type of entity, their own name, or with a star") {
  shell with;
  const auto count = [&](const char* pattern) {
    std::size_t events = 0;
    const auto found = rpc::find_events(with.node, {pattern});
    REQUIRE(found);
    for (const auto& one : *found) events += one.ordinals.size();
    return events;
  };
  CHECK(count("ecommerce.cart.item_added.v1") == 1);
  CHECK(count("cart") == 11);
  CHECK(count("item_added") == 1);
  CHECK(count("itemAdded") == 1);
  CHECK(count("ecommerce.cart.item_*") == 2);
  CHECK(count("*") > 20);
  const auto slip = rpc::find_events(with.node, {"cart", "carts"});
  REQUIRE_FALSE(slip);
  CHECK(slip.error().message == "no event is called 'carts'; did you mean 'cart'?");
}

TEST_CASE("bv sagas: a table of all pages") {
  shell with;
  sagas::saga_list::saga_page page;
  page.items.resize(2);
  page.items[0].id = "checkout-o-1";
  page.items[1].id = "checkout-o-2";
  page.next_cursor = "more";
  with.told->answer = encode(page);
  REQUIRE(run_sagas(with.node, {.status = "parked", .count_max = 4}, with.how));
  CHECK(with.told->queries == std::vector<std::string>{"ListSagas", "ListSagas"});
  CHECK(std::count(with.out.begin(), with.out.end(), '\n') >= 5);
  sagas::saga_list::list_sagas asked;
  REQUIRE(decode(with.told->parameters.back(), asked));
  CHECK(asked.status == sagas::run::status::parked);
  CHECK(asked.limit == 2);
  CHECK(asked.cursor == "more");
  const auto slip = run_sagas(with.node, {.status = "praked"}, with.how);
  REQUIRE_FALSE(slip);
  CHECK(slip.error().message.find("parked") != std::string::npos);
}

TEST_CASE("bv deadletters: redrive and discard are commands to each saga; a refusal stops none of the others") {
  shell with;
  REQUIRE(run_repair(with.node,
                     {.command = "discard", .ids = {"checkout-o-1", "checkout-o-2"}, .reason = "settled \"by hand\""},
                     with.how));
  REQUIRE(with.told->commands.size() == 2);
  CHECK(with.told->commands[1].entity.id() == "checkout-o-2");
  with.told->receipt = failure(error_kind::conflict, "saga_not_parked", "it runs");
  const auto refused = run_repair(with.node, {.command = "redrive", .ids = {"a", "b"}}, with.how);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().context == "a");
  CHECK(with.remarks == "saga_not_parked: it runs (b)\n");
  CHECK(with.told->commands.size() == 4);
}

}  // namespace client_tests
