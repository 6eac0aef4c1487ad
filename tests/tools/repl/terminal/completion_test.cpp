// covers: tools/repl/terminal/lua_meaning.cpp tools/repl/terminal/lua_tokens.cpp tools/repl/terminal/vocabulary.cpp
#include "tools/repl/terminal/completion.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <ctime>
#include <memory>

#include "tests/tools/repl/terminal/contracts.hpp"
#include "tools/repl/terminal/lua_meaning.hpp"

namespace repl_terminal_tests {

using namespace bv::repl;

namespace {

const test::shop_contracts shop;

/// The candidates at `|`, separated by spaces.
std::string offered(std::string chunk, const vocabulary& words = shop.words()) {
  const auto cursor = chunk.find('|');
  chunk.erase(cursor, 1);
  std::string all;
  for (const auto& one : complete(chunk, cursor, words).candidates) all.append(all.empty() ? "" : " ").append(one.text);
  return all;
}

/// The chunk after TAB was pressed at `|`.
std::string tabbed(std::string chunk) {
  const auto cursor = chunk.find('|');
  chunk.erase(cursor, 1);
  const auto found = complete(chunk, cursor, shop.words());
  const auto typed = chunk.substr(found.from, cursor - found.from);
  const auto text = common_text(found, typed, std::string_view(chunk).substr(cursor));
  return text.empty() ? chunk : chunk.replace(found.from, cursor - found.from, text);
}

}  // namespace

TEST_CASE("completion: a type, then an id that was seen, then a command, then its fields") {
  CHECK(tabbed("car|") == "cart(\"");
  CHECK(offered("cart(\"|") == "alice albert bob");
  CHECK(tabbed("cart(\"ali|") == "cart(\"alice\")");
  CHECK(tabbed("cart(\"alice\"):add|") == "cart(\"alice\"):add_item{");
  CHECK(offered("cart(\"alice\"):add_item{|") == "sku quantity currency language");
  CHECK(tabbed("cart(\"alice\"):add_item{s|") == "cart(\"alice\"):add_item{sku = ");
}

TEST_CASE("completion: fields that are given are not offered again, wherever they stand") {
  CHECK(offered("cart(\"alice\"):add_item{sku = \"MUG-1\", |") == "quantity currency language");
  CHECK(offered("cart(\"alice\"):add_item{|, quantity = 2}") == "sku currency language");
  CHECK(offered("cart(\"alice\"):add_item{sku = \"MUG-1\", quantity = 2, currency = \"USD\", language = \"de\", |")
            .empty());
  CHECK(offered("cart(\"alice\"):add_item({\n  sku = \"MUG-1\",\n  |") ==
        "quantity currency language");  // lines before count
}

TEST_CASE("completion: commands that timers and sagas send are not offered") {
  const auto commands = offered("order(\"o-1\"):|");
  CHECK(commands ==
        "ship deliver request_cancellation request_refund accept_refund decline_refund take_back send_parcel "
        "cancel_lines ask_return receive_return decline_return history");
}

TEST_CASE("completion: the parts of a state, however deep") {
  CHECK(offered("order(\"o-1\").|") == "state version exists id");
  CHECK(offered("order(\"o-1\").state.pa|") == "payment_id particulars parcels");
  CHECK(offered("order(\"o-1\").state.paymentI|") == "payment_id");  // as the contract writes it
  CHECK(offered("print(order(id).state.lines[1].|") == "sku name quantity unit_price");
  CHECK(offered("order(\"o-1\").state.nothing.|").empty());
}

TEST_CASE("completion: the values of an enum, where one is given or compared") {
  CHECK(offered("sagas{status = |") ==
        "\"unstarted\" \"running\" \"compensating\" \"completed\" \"compensated\" \"cancelled\" \"parked\" "
        "\"discarded\"");
  CHECK(offered("sagas{status = \"comp|") == "compensating completed compensated");
  CHECK(offered("if order(id).state.status == \"pa|") == "paid");
  CHECK(tabbed("sagas{status = \"par|\"}") == "sagas{status = \"parked\"}");
}

TEST_CASE("completion: what await hands to its condition is the actor's state") {
  CHECK(offered("await(order(id), function(o) return o.stat|") == "state status");
  CHECK(offered("await(order(id), function(o) return o.status == \"sh|") == "shipped");
  CHECK(offered("await(order(id), function(o) return p.|").empty());
}

TEST_CASE("completion: variables that hold an actor are known, in this chunk and from those before") {
  CHECK(offered("local c = cart(\"alice\")\nc:cl|") == "clear");
  auto words = shop.words();
  learn_actors("mine = cart(\"alice\") other = order(\"o-1\").state", words);
  CHECK(offered("mine:cl|", words) == "clear");
  CHECK(offered("other:|", words).empty());
  learn_actors("mine = 5", words);
  CHECK(offered("mine:cl|", words).empty());
}

TEST_CASE("completion: globals of the session, of the node, and of every session") {
  CHECK(offered("t|") == "tenant time_parts total");
  CHECK(offered("x = sa|") == "saga saga_tree sagas");
  CHECK(offered("expect|") == "expect expect_error");
  CHECK(tabbed("clus|") == "cluster.");
  CHECK(offered("cluster.|") == "nodes shards status");
}

TEST_CASE("completion: event types where events are followed") {
  CHECK(offered("watch(\"ecommerce.cart.item|") == "ecommerce.cart.item_added.v1 ecommerce.cart.item_removed.v1");
}

TEST_CASE("completion: what begins with a colon is for the terminal") {
  CHECK(offered(":|") == "connect help json quit record time");
  CHECK(tabbed(":j|") == ":json ");
  CHECK(offered(":json |") == "on off");
  CHECK(offered(":help ord|") == "order");
  CHECK(offered(":time cart(\"alice\"):cl|") == "clear");
}

TEST_CASE("completion: nothing is offered where no name can stand") {
  CHECK(offered("\"some text|").empty());
  CHECK(offered("\"done\"|").empty());
  CHECK(offered("x = 12|").empty());
}

TEST_CASE("completion: each candidate says what it is") {
  const auto found = complete("cart(\"alice\"):add_item{", 23, shop.words());
  REQUIRE(found.candidates.size() == 4);
  CHECK(found.candidates[0].doc == "text · at most 64 long · e.g. \"MUG-1\"");
  CHECK(found.candidates[1].doc == "number · 1 to 1000 · e.g. 2");
  const auto commands = complete("cart(\"alice\"):cl", 16, shop.words());
  REQUIRE(commands.candidates.size() == 1);
  CHECK(commands.candidates[0].doc == "Empties the cart.");
}

TEST_CASE("completion: any beginning of a chunk can be completed") {
  const std::string chunk =
      "c = cart[[al]] --[==[ x ]==]\nfor i = 1, #c.state.lines do c:add_item{sku = 'a\\'b', quantity = {{i}}} "
      "end))]}:time \"\n";
  for (std::size_t i = 0; i <= chunk.size(); ++i) (void)complete(chunk, i, shop.words());
}

TEST_CASE("completion: answers well within 50 ms with 200 aggregate types") {
  using namespace bv::schema;
  std::vector<std::unique_ptr<aggregate_contract>> owned;
  std::vector<const aggregate_contract*> aggregates;
  const auto& model = bv::commerce::order::contract::reflection();
  for (int i = 0; i < 200; ++i) {
    aggregate_contract::parts parts;
    parts.name = "type" + std::to_string(i);
    parts.state = &model.state();
    parts.command = &model.command_root();
    parts.event = &model.event_root();
    parts.commands = model.commands();
    parts.events = model.events();
    owned.push_back(std::make_unique<aggregate_contract>(std::move(parts)));
    aggregates.push_back(owned.back().get());
  }
  auto words = shop.words();
  words.aggregates = aggregates;
  for (const std::string chunk : {"t", "type199(\"x\"):", "type199(\"x\").state.", "watch(\"",
                                  "a = type7(\"x\") b = type8(\"y\") a:request_refund{r"}) {
    constexpr int rounds = 20;
    const auto begin = std::clock();  // of this process's CPU: other work on the machine has no say
    for (int i = 0; i < rounds; ++i) CHECK_FALSE(complete(chunk, chunk.size(), words).candidates.empty());
    const double ms = 1000.0 * static_cast<double>(std::clock() - begin) / CLOCKS_PER_SEC / rounds;
    CAPTURE(chunk);
    CHECK(ms < 50);
  }
}

}  // namespace repl_terminal_tests
