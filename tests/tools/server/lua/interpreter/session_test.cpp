#include "tools/server/lua/session.hpp"

#include "tests/tools/server/lua/interpreter/scripts.hpp"

namespace repl_session_tests {

using namespace bv;
using namespace bv::test;

TEST_CASE("repl: a chunk that is an expression prints its value, and globals stay") {
  scripts on;
  CHECK(on.run("x = 20") == "");
  CHECK(on.run("x + 1, 'a'") == "21 \"a\"");
  CHECK(on.run("return x") == "20");
  CHECK(on.run("9007199254740993") == "9007199254740993");
  CHECK(on.run("1/2") == "5E-1");
  CHECK(on.lua.globals() == std::vector<std::string>{"x"});
}

TEST_CASE("repl: more lines are wanted while something is open") {
  scripts on;
  CHECK(on.lua.wants_more("function f()"));
  CHECK(on.lua.wants_more("cart('a'):add_item{"));
  CHECK(on.lua.wants_more("x = [[ text"));
  CHECK_FALSE(on.lua.wants_more("1 + 1"));
  CHECK_FALSE(on.lua.wants_more("1 + + 1"));
  CHECK_FALSE(on.lua.wants_more("function f() end"));
}

TEST_CASE("repl: a command is sent to an actor, under either style of names") {
  scripts on;
  CHECK(on.run(R"(cart("alice"):add_item{sku = "MUG-1", quantity = 2})") ==
        R"({"events":["itemAdded"],"id":"alice","type":"cart","version":1})");
  CHECK(on.run(R"(cart("alice"):setQuantity{sku = "MUG-1", quantity = 6 / 2}.version)") == "2");
  CHECK(on.run(R"(cart("alice").state.lines[1].quantity)") == "3");
  CHECK(on.run(R"(cart("alice").state.lines[1].unitPrice == usd "12.50", cart("alice").state.lines[1].unit_price)") ==
        R"(true {"minor":1250,"currency":"USD"})");
  CHECK(on.run(R"(cart("alice").version, cart("alice").exists, cart("bob").exists)") == "2 true false");
  CHECK(on.lua.ids_seen("cart") == std::vector<std::string>{"alice"});
}

TEST_CASE("repl: what the edge generates is told with the receipt") {
  scripts on;
  on.run(R"(cart("alice"):add_item{sku = "MUG-1"})");
  CHECK(
      on.run(R"(local r = cart("alice"):checkout(); return r.events[1], r.order_id == r.orderId, #r.order_id > 20)") ==
      R"("checkoutStarted" true true)");
}

TEST_CASE("repl: an error names code, place and the nearest name, and can be caught") {
  scripts on;
  const auto refused = on.lua.evaluate(R"(cart("alice"):add_item{sku = "MUG-1", quantity = 99})");
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == "above_max");
  CHECK(refused.error().context == "quantity");
  CHECK(refused.error().kind == error_kind::invalid);
  CHECK(on.run(R"(local fine, e = pcall(function() cart("alice"):checkout() end); return fine, e.code, e.kind)") ==
        R"(false "cart_empty" "conflict")");
  CHECK(on.run(R"(cart("alice"):ad_item{})") ==
        "unknown_command: cart has no command 'ad_item'; did you mean 'addItem'?");
  CHECK(on.run(R"(cart("alice"):add_item{skuu = "MUG-1"})") ==
        "unknown_field: is not a field of AddItem; did you mean sku?");
  CHECK(on.run(R"(cart("alice"):expire())").find("from timers and sagas only") != std::string::npos);
  on.run(R"(cart("alice"):add_item{sku = "MUG-1"})");
  CHECK(on.run(R"(cart("alice").state.lnes)") == "unknown_field: State has no field 'lnes'; did you mean 'lines'?");
  CHECK(on.run(R"(crt("alice"))").find("did you mean 'cart'?") != std::string::npos);
  CHECK(on.run(R"(actor("crt", "alice"))").find("did you mean 'cart'?") != std::string::npos);
  CHECK(on.run(R"(order("nope").state)") == "not_found: there is no order 'nope'");
  CHECK(on.run(R"(cart("alice").add_item{sku = "MUG-1"})").find("write a colon") != std::string::npos);
  CHECK(on.run(R"(cart.add_item{sku = "MUG-1"})").find("specify the id of the cart") != std::string::npos);
}

TEST_CASE("repl: an error in a file has its line") {
  scripts on;
  const auto refused = on.lua.evaluate("\n\ncart('alice'):checkout()", "@shop.lua");
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == "cart_empty");
  CHECK(refused.error().message.starts_with("shop.lua:3: "));
  const auto broken = on.lua.evaluate("\nlocal x = nil + 1", "@shop.lua");
  REQUIRE_FALSE(broken);
  CHECK(broken.error().code == "script_failed");
  CHECK(broken.error().message.starts_with("shop.lua:2: "));
}

TEST_CASE("repl: a command whose answer was lost is asked again and happens once") {
  scripts on;
  on.node.fail_answers(2, {error_kind::timeout, "connection_lost", "gone", {}});
  CHECK(on.run(R"(cart("alice"):add_item{sku = "MUG-1"}.version)") == "1");
  CHECK(on.node.commands == 3);
  CHECK(on.run(R"(cart("alice").state.lines[1].quantity)") == "1");
}

TEST_CASE("repl: the same command id has no second effect") {
  scripts on;
  on.run(R"(for i = 1, 3 do cart("alice"):add_item({sku = "MUG-1"}, {command_id = "once"}) end)");
  CHECK(on.run(R"(cart("alice").state.lines[1].quantity)") == "1");
}

TEST_CASE("repl: commands are sent by whoever a script says") {
  scripts on;
  on.run(
      R"(cart("a"):clear(); as("bob", function() cart("a"):clear(); pcall(as, "eve", function() cart("a"):clear(); error("x") end) end); cart("a"):clear())");
  CHECK(on.node.principals == std::set<std::string>{"bob", "dev", "eve"});
  on.node.principals.clear();
  on.run(R"(cart("a"):clear())");
  CHECK(on.node.principals == std::set<std::string>{"dev"});
  on.run(R"(as("bob", my_orders))");
  CHECK(on.node.last_query.ends_with("}bob"));
  CHECK(on.code(R"(as("nobody", my_orders))") == "not_allowed");
  CHECK(on.run(R"(tenant("acme", function() return cart("a").tenant end), cart("a").tenant)") == R"("acme" "default")");
}

TEST_CASE("repl: a history tells events with their payloads") {
  scripts on;
  on.run(R"(cart("alice"):add_item{sku = "MUG-1"}; cart("alice"):clear())");
  CHECK(
      on.run(
          R"(local h = cart("alice"):history(); return #h, h[1].name, h[1].payload.line.sku, h[2].type, h[2].version, h[1].actor == cart("alice"))") ==
      R"(2 "itemAdded" "MUG-1" "ecommerce.cart.cleared.v1" 2 true)");
  CHECK(on.run(R"(#cart("alice"):history{after = 1})") == "1");
  CHECK(
      on.run(R"(cart("alice"):history()[2])") ==
      R"({"eventId":"0-2","eventType":"ecommerce.cart.cleared.v1","occurredAt":"2026-11-21T08:00:00Z","partitionKey":"cart/alice","payload":{"at":"2026-11-21T08:00:00Z"}})");
}

TEST_CASE("repl: queries go by their names") {
  scripts on;
  CHECK(on.run(R"(sagas{status = "running"}.items[1].id)") == R"("checkout-1")");
  CHECK(on.node.last_query.find(R"("status":"running")") != std::string::npos);
  CHECK(on.run(R"(#list_sagas().items, #listSagas{limit = 5}.items, #my_orders().items)") == "1 1 0");
  CHECK(on.code(R"(sagas{status = "runing"})") == "unknown_value");
  CHECK(on.run(R"(#cluster.nodes(), cluster.nodes()[2].name)") == R"(2 "b")");
}

TEST_CASE("repl: await is woken by the event") {
  scripts on;
  // The second look can only come from the event: the next one without would be five seconds later.
  on.run(R"(
    seen = {}
    parallel(2, function(i)
      if i == 1 then
        seen.version = await(cart("alice"), function(c) seen.looks = (seen.looks or 0) + 1; return #c.lines > 0 end, 30).version
      else
        while not seen.looks do sleep(0.001) end
        seen.began = now()
        cart("alice"):add_item{sku = "MUG-1"}
      end
    end)
    seen.took = now() - seen.began)");
  CHECK(on.run("seen.version, seen.looks, seen.took < seconds(4)") == "1 2 true");
}

TEST_CASE("repl: await gives up in time and says what it saw") {
  scripts on;
  const auto late = on.run(R"(await(cart("alice"), function(c) return #c.lines > 0 end, 0.01))");
  CHECK(late.starts_with("await_timeout: cart/alice did not meet the condition within 0.01 s; its state is {"));
}

TEST_CASE("repl: events can be watched and walked through") {
  scripts on;
  CHECK(on.run(R"(
    local stream = events("ecommerce.cart.*", 0.05)
    cart("alice"):add_item{sku = "MUG-1"}
    cart("alice"):clear()
    for e in stream do print(e.name) end)") == "\"itemAdded\"\n\"cleared\"");
  CHECK(on.run(R"(
    local found
    parallel(2, function(i)
      if i == 1 then found = watch(cart("bob"), function(e) return e.actor.id end)
      else for _ = 1, 3 do sleep(0.002) end; cart("alice"):clear(); cart("bob"):add_item{sku = "MUG-1"} end
    end)
    return found)") == "\"bob\"");
  CHECK(on.run(R"(events("ecommerce.crt.*"))").starts_with("unknown_event: "));
}

TEST_CASE("repl: a script that is slow to look at events loses none and sees none twice") {
  scripts on;
  CHECK(on.run(R"(
    local stream = events("cart", 0.05)
    parallel(450, function(i) for _ = 1, 10 do cart("c" .. i):add_item{sku = "MUG-1"} end end)
    local seen, count = {}, 0
    for e in stream do
      expect(seen[e.id], nil, e.id)
      seen[e.id], count = true, count + 1
    end
    return count)") == "4500");
}

TEST_CASE("repl: many calls are under way at a time; results and errors are by place") {
  scripts on;
  on.node.hold();
  on.node.later([] {});
  std::thread opens([&] {
    // All hundred wait at the node before it answers the first.
    while (on.node.waiting() < 101) std::this_thread::yield();
    on.node.release();
  });
  CHECK(on.run(R"(
    results, errors = parallel(100, function(i)
      if i % 2 == 0 then return cart("c" .. i):checkout() end
      return cart("c" .. i):add_item{sku = "MUG-1"}.id
    end)
    return results[1], results[99], errors[2].code, errors[1] == nil, results[2] == nil)") ==
        R"("c1" "c99" "cart_empty" true true)");
  opens.join();
  CHECK(on.run(R"(local r = parallel({"a", "b"}, function(name, i) return name .. i end); return r[1], r[2])") ==
        R"("a1" "b2")");
  CHECK(on.run(R"(parallel(2, function(i) return #parallel(3, function(j) return cart("x").version end) end)[2])") ==
        "3");
}

TEST_CASE("repl: a call within a function that can't sleep works too") {
  scripts on;
  CHECK(on.run(R"(("a b"):gsub("%w", function(id) return tostring(cart(id).version) end))") == "\"0 0\" 2");
  CHECK(
      on.run(
          R"(parallel(2, function() local t = {3, 1, 2}; table.sort(t, function(a, b) return a + cart("a").version < b end); return t[1] end)[2])") ==
      "1");
}

TEST_CASE("repl: checks say what was expected and what was there") {
  scripts on;
  CHECK(on.run("expect(1 + 1, 2)") == "2");
  CHECK(on.run("expect({a = {1, 2}}, {a = {1, 2}}).a[1]") == "1");
  CHECK(on.run("expect(3, '<', 2, 'too many')") == "expectation_failed: too many: expected < 2, got 3");
  CHECK(on.run("expect({1}, {2})") == "expectation_failed: expected [2], got [1]");
  CHECK(on.run("expect(nil)") == "expectation_failed: expected a true value, got null");
  CHECK(on.run(R"(expect_error("cart_empty", function() cart("a"):checkout() end).code)") == R"("cart_empty")");
  CHECK(on.code(R"(expect_error("cart_empty", function() end))") == "expectation_failed");
  CHECK(on.code(R"(expect_error("cart_empty", function() error("other") end))") == "expectation_failed");
}

TEST_CASE("repl: help tells what the contracts say") {
  scripts on;
  CHECK(on.run("help()").find("list_sagas") != std::string::npos);
  CHECK(on.run("help(cart)").find("Adds a product to the cart") != std::string::npos);
  CHECK(on.run("help('cart.add_item')").find("quantity: whole number, 1 to 10") != std::string::npos);
  CHECK(on.run("help(sagas)").find("Sagas, newest first.") != std::string::npos);
  CHECK(on.run("help(cart('alice'))") == on.run("help('cart')"));
  CHECK(on.run("help('nonsense')").find("no help for") != std::string::npos);
}

TEST_CASE("repl: an aggregate's functions are sent as they are written") {
  repl::actor_definition told;
  repl::session_options how;
  how.define = [&](const repl::actor_definition& what) {
    told = what;
    return result<void>();
  };
  scripts on(how);
  CHECK(
      on.run(
          R"(aggregate("coupon", {state = {percent = {"integer", max = 90}}, commands = {}, events = {}, decide = function(s, c) return "end function" end,
    evolve = function(s) if s then s.f = function() end end
      return s end})
    return coupon)") == "\"coupon\"");
  CHECK(told.name == "coupon");
  CHECK(boost::json::serialize(told.declaration) ==
        R"({"commands":{},"events":{},"state":{"percent":{"1":"integer","max":90}}})");
  CHECK(told.rules.text == R"(return {
  decide = function(s, c) return "end function" end,
  evolve = function(s) if s then s.f = function() end end
      return s end,
}
)");
  CHECK(
      on.run(
            R"(local ann = cart("ann"); aggregate("c", {decide = function() return ann end, evolve = function() end}))")
          .find("handlers can't use 'ann'") != std::string::npos);
  CHECK(on.run(R"(aggregate("c", {decide = load("return 1"), evolve = function() end}))")
            .find("write decide = function") != std::string::npos);
  CHECK(on.run(R"(aggregate("usd", {}))").find("already defined") != std::string::npos);
  CHECK(on.run(R"(aggregate("c", {}))").find("needs `decide`") != std::string::npos);
}

TEST_CASE("repl: a node that takes no aggregates says so") {
  scripts on;
  CHECK(on.code(R"(aggregate("c", {}))") == "not_allowed");
}

}  // namespace repl_session_tests
