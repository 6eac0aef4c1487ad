#include "protocols/command_line/text/render.hpp"

#include <doctest/doctest.h>

#include <boost/json.hpp>

namespace repl_terminal_tests {

using namespace bv::repl;
namespace json = boost::json;

namespace {

std::string shown(std::string_view text, display on = {}) {
  return to_text(json::parse({text.data(), text.size()}), on);
}

constexpr auto order =
    R"({"id":"o-1","status":"paid","lines":[{"sku":"MUG-1","quantity":2,"unitPrice":{"minor":1250,"currency":"USD"}},
  {"sku":"TEA-12","quantity":10,"unitPrice":{"minor":99,"currency":"USD"}}],"total":{"minor":3490,"currency":"USD"},"placedAt":"2026-12-17T08:00:00.25Z"})";

constexpr auto event =
    R"({"eventId":"3-1","eventType":"ecommerce.cart.item_added.v1","occurredAt":"2026-12-17T08:00:00.25Z","producer":"n1",
  "partitionKey":"cart/alice","payload":{"line":{"sku":"MUG-1","quantity":2},"added":2,"at":"2026-12-17T08:00:00.25Z"}})";

}  // namespace

TEST_CASE("render: a state is names and values below each other, its lists are tables") {
  CHECK(shown(order) ==
        "id        o-1\n"
        "status    paid\n"
        "lines     sku     quantity  unitPrice\n"
        "          MUG-1          2  12.50 USD\n"
        "          TEA-12        10   0.99 USD\n"
        "total     34.90 USD\n"
        "placedAt  2026-12-17 08:00:00Z");
}

TEST_CASE("render: a table that is too wide for its place stands below its name") {
  const auto page = R"({"items":[{"id":"product-mug","name":"Enamel mug","category":"kitchen"}],"nextCursor":"m"})";
  CHECK(shown(page, {.width = 50}) ==
        "items       id           name        category\n            product-mug  Enamel mug  kitchen\nnextCursor  m");
  CHECK(shown(page, {.width = 40}) ==
        "items\n  id           name        category\n  product-mug  Enamel mug  kitchen\nnextCursor  m");
}

TEST_CASE("render: money has as many decimals as its currency") {
  CHECK(shown(R"([{"minor":1250,"currency":"JPY"},{"minor":1250,"currency":"KWD"},{"minor":-5,"currency":"EUR"}])") ==
        "[1250 JPY, 1.250 KWD, -0.05 EUR]");
}

TEST_CASE("render: an object that only looks like money is shown as it is") {
  CHECK(shown(R"({"minor":1250,"currency":"USD","rate":2})") == "minor     1250\ncurrency  USD\nrate      2");
  CHECK(shown(R"({"minor":1.5,"currency":"USD"})") == "minor     1.5\ncurrency  USD");
}

TEST_CASE("render: an event is a line that says when, who, what") {
  CHECK(shown(event) ==
        "2026-12-17 08:00:00.250Z  cart/alice                item_added          line={sku=MUG-1 quantity=2} added=2");
  CHECK(shown(event, {.width = 90}) ==
        "2026-12-17 08:00:00.250Z  cart/alice                item_added          line={sku=MUG-1 q…");
}

TEST_CASE("render: a list of events is a table of when, who, what") {
  CHECK(shown("[" + std::string(event) + "]") ==
        "at                        entity      event       payload\n"
        "2026-12-17 08:00:00.250Z  cart/alice  item_added  line={sku=MUG-1 quantity=2} added=2");
}

TEST_CASE("render: a short record inside another stays in its line, a long one gets its own") {
  CHECK(shown(R"({"fault":{"code":"declined","step":"charge"},"steps":[]})") ==
        "fault  code=declined step=charge\nsteps  none");
  const auto deep =
      R"({"fault":{"code":"declined","message":"the bank of the customer has said no to it, and will say so again"}})";
  CHECK(shown(deep, {.width = 60}) ==
        "fault  code     declined\n"
        "       message  the bank of the customer has said no to it,\n"
        "                and will say so again");
}

TEST_CASE("render: escape sequences in data never reach the terminal") {
  const json::value hostile = {{"na\x1bme", "mug\x1b[2J"},
                               {"list", {{{"a\x1b", "\x1b]0;x\x07"}}}},
                               {"tags", {"\x1b[31m"}},
                               {"money", {{"minor", 1}, {"currency", "\x1b[5m"}}}};
  const json::value hostile_event = {{"eventType", "a.\x1b[2J.v1"},
                                     {"occurredAt", "\x1b[2J"},
                                     {"partitionKey", "\x1b[2J"},
                                     {"payload", {{"\x1b", "\x1b"}}}};
  for (const auto& value :
       {hostile, hostile_event, json::value("\x1b[2J"), json::value{hostile_event}, json::value{{{"l", {hostile}}}}})
    for (const bool as_json : {false, true}) {
      const auto text = to_text(value, {.width = 50, .json = as_json});
      CAPTURE(text);
      CHECK(text.find('\x1b') == text.npos);
      CHECK(text.find('\x07') == text.npos);
    }
}

TEST_CASE("render: JSON is one line that a parser reads as the same value") {
  const json::value value = {{"name", "mug\x1b[2J\u009b \u202E\x7f\n"}, {"quantity", 2}};
  const auto text = to_text(value, {.width = 10, .json = true});
  CHECK(text.find('\n') == text.npos);
  CHECK(text.find("\u202E") == text.npos);
  CHECK(json::parse(text) == value);
}

TEST_CASE("render: text that a script prints keeps its lines") {
  CHECK(to_text(json::value("one\ntwo"), {}) == "one\ntwo");
  CHECK(to_text(json::value(nullptr), {}) == "nil");
  CHECK(to_text(json::value("help:\n  cart takes what is put into it\n"), {.width = 20}) ==
        "help:\n  cart takes what is\n  put into it\n");
}

TEST_CASE("render: colours only where they are wanted") {
  CHECK(shown(R"({"a":1})", {.colours = true}) == "\033[36ma\033[0m  1");
  CHECK(shown(R"({"a":1})") == "a  1");
  // A test's output is no terminal.
  const int nowhere = 1023;
  CHECK(display_of(nowhere, nullptr).width == 0);
  CHECK_FALSE(display_of(nowhere, nullptr).colours);
}

}  // namespace repl_terminal_tests
