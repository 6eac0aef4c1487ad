// covers: protocols/connector/inbound/record_format.cpp protocols/connector/inbound/record.cpp
// covers: protocols/connector/inbound/settings.cpp
#include "protocols/connector/inbound/record_command.hpp"

#include <doctest/doctest.h>

#include <set>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/inventory.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/json/json_tape.hpp"
#include "base/schema/sagas/saga.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::connector::inbound {
namespace {

const std::string mug_receipt = R"({"entity":"inventory/MUG-1","command":"receive","payload":{"quantity":5}})";
const std::string mug_summary = R"(default/inventory/MUG-1 {"receive":{"quantity":5}})";

struct record_parser {
  settings connector{.principal = "warehouse"};
  edge::contract_book contracts{{&commerce::inventory::contract::reflection(), &commerce::cart::contract::reflection(),
                                 &sagas::run::contract::reflection()}};
  runtime::random_source random{1};
  runtime::system_clock time;
  runtime::tracer tracer{time};

  result<record_command> parse(const record& received) {
    return command_of(received, connector, contracts, random, tracer);
  }
  std::string id_of(const record& received) { return parse(received).value().request.command_id; }

  /// The entity and the command, or the error's code.
  std::string summary(std::string body, std::string key = {}, header_list headers = {}) {
    const auto command = parse({.key = std::move(key), .body = std::move(body), .headers = std::move(headers)});
    if (!command) return command.error().code;
    const auto& request = command->request;
    const auto& root = contracts.find(request.entity.type())->command_root();
    return request.entity.text() + ' ' + schema::to_json(root, request.command).value();
  }
};

TEST_CASE_FIXTURE(record_parser, "record: every format gives the same command") {
  CHECK(summary(mug_receipt) == mug_summary);
  CHECK(summary("\xef\xbb\xbf" + mug_receipt + "\r\n") == mug_summary);
  CHECK(summary(R"({"command":{"receive":{"quantity":5}}})", "inventory/MUG-1") == mug_summary);
  CHECK(summary(R"({"specversion":"1.0","id":"1","source":"/wms","type":"com.example.receive",)"
                R"("subject":"inventory/MUG-1","data":{"quantity":5}})") == mug_summary);
  CHECK(summary(R"({"quantity":5})", "inventory/MUG-1",
                {{"CE_specversion", "1.0"}, {"ce_id", "1"}, {"ce_source", "/wms"}, {"ce_type", "receive"}}) ==
        mug_summary);
  CHECK(summary(R"({"specversion":"1.0","id":"1","source":"/wms","type":"com.example.receive.v12",)"
                R"("subject":"inventory/MUG-1","data":{"quantity":5}})") == mug_summary);
  connector.type = "inventory";
  CHECK(summary(R"({"entity":"MUG-1","command":{"receive":{"quantity":5}}})") == mug_summary);
  connector.command = "receive";
  CHECK(summary(R"({"quantity":5})", "MUG-1") == mug_summary);
  CHECK(summary(R"({"quantity":5})", "inventory/MUG-1") == mug_summary);
  connector.id_field = "sku";
  CHECK(summary(R"({"sku":"MUG-1","quantity":5})", "ignored") == mug_summary);
  CHECK(summary(R"({"sku":"MUG-1","quantity":5,"dock":[4]})") == "unknown_field");
  connector.ignore_unknown_fields = true;
  CHECK(summary(R"({"sku":"MUG-1","quantity":5,"dock":[4]})") == mug_summary);
  connector.tenant = "acme";
  CHECK(summary(R"({"sku":17,"quantity":5})").starts_with("acme/inventory/17 "));
}

TEST_CASE_FIXTURE(record_parser, "record: a signal's payload is its string, or its JSON text") {
  CHECK(summary(R"({"saga":"rental-1","signal":"ok","payload":"yes"})") ==
        R"(default/saga/rental-1 {"receive":{"name":"ok","payload":"yes"}})");
  connector.signal = "ok";
  CHECK(summary(R"({"a": [1.10, 2.0, -2, null, true, {}], "b": "x"})", "rental-1") ==
        R"(default/saga/rental-1 {"receive":{"name":"ok","payload":"{\"a\":[1.1,2.0,-2,null,true,{}],\"b\":\"x\"}"}})");
}

TEST_CASE_FIXTURE(record_parser, "record: each kind of invalid record has its code") {
  const std::pair<const char*, const char*> cases[] = {
      {"", "empty_record"},
      {"\xef\xbb\xbf \n", "empty_record"},
      {"{\"entity\":\"\xff\"}", "not_utf8"},
      {"{", "malformed_json"},
      {"[]", "wrong_type"},
      {"{}", "missing_field"},
      {R"({"command":"clear"})", "missing_entity"},
      {R"({"entity":"ann","command":"clear"})", "missing_entity"},
      {R"({"entity":"cart/a/b","command":"clear"})", "bad_address"},
      {R"({"entity":"boat/a","command":"clear"})", "unknown_type"},
      {R"({"entity":"cart/a","command":"sink"})", "unknown_command"},
      {R"({"entity":"cart/a","command":"expire"})", "unknown_command"},
      {R"({"entity":"cart/a","command":{}})", "wrong_type"},
      {R"({"entity":"cart/a","command":"addItem"})", "missing_field"},
      {R"({"entity":"cart/a","command":"clear","tenant":"acme"})", "unknown_field"},
      {R"({"entity":"cart/a","entity":"cart/b","command":"clear"})", "duplicate_field"},
      {R"({"entity":"cart/a","command":{"clear":{}},"payload":{}})", "conflicting_field"},
      {R"({"entity":"cart/a","signal":"ok"})", "conflicting_field"},
      {R"({"entity":"cart/a","command":"clear","key":""})", "bad_idempotency_key"},
      {R"({"entity":"cart/a","command":"clear","version":-1})", "wrong_type"},
      {R"({"entity":"cart/a","command":"clear","correlation":"a b"})", "bad_correlation_id"},
      {R"({"specversion":"0.3","id":"1","source":"s","type":"clear","subject":"cart/a"})", "bad_cloudevent"},
      {R"({"specversion":"1.0","source":"s","type":"clear","subject":"cart/a"})", "bad_cloudevent"},
  };
  for (const auto& invalid : cases) {
    CAPTURE(std::string(invalid.first));
    CHECK(summary(invalid.first) == invalid.second);
  }
  const auto framed = parse({.body = std::string("\0\0\0\0\7", 5) + mug_receipt});
  CHECK(framed.error().message.find("schema ID") != std::string::npos);
  connector.type = "inventory";
  CHECK(summary(R"({"entity":"cart/a","command":"clear"})") == "bad_address");
  CHECK(summary(R"({"saga":"rental-1","signal":"ok"})") == "conflicting_field");
}

TEST_CASE_FIXTURE(record_parser, "record: only a redelivery has the same command ID") {
  const record first{.source_id = "g/t/0/7", .body = mug_receipt};
  CHECK(id_of(first) == id_of({.at = {3, 9}, .source_id = "g/t/0/7", .body = mug_receipt}));
  std::set<std::string> ids{id_of(first), id_of({.source_id = "g/t/0/8", .body = mug_receipt}),
                            id_of({.source_id = "g/t/0/7", .body = mug_receipt + ' '}), id_of({.body = mug_receipt}),
                            id_of({.body = mug_receipt})};
  for (const char* const signal : {"paid", "shipped"}) {
    connector.signal = signal;
    ids.insert(id_of({.source_id = "m-1", .key = "rental-1", .body = "{}"}));
  }
  CHECK(ids.size() == 7);
}

TEST_CASE_FIXTURE(record_parser, "record: an ID from the producer takes precedence over the source position") {
  CHECK(id_of({.source_id = "7", .body = mug_receipt, .headers = {{"Idempotency-Key", "k1"}}}) == "http/warehouse/k1");
  CHECK(id_of({.body = R"({"entity":"cart/a","command":"clear","key":"k2"})",
               .headers = {{"idempotency-key", "k1"}}}) == "http/warehouse/k2");
  const std::string event = R"({"specversion":"1.0","id":"1","source":"s","type":"clear","subject":"cart/a"})";
  CHECK(id_of({.source_id = "7", .body = event}) == id_of({.source_id = "8", .body = event}));
  const auto checkout =
      parse({.source_id = "7", .body = R"({"entity":"cart/a","command":{"checkout":{"orderId":"o1"}}})"});
  CHECK(checkout.value().id_from == id_source::sender);
  CHECK(checkout->has_personal_fields);
}

TEST_CASE_FIXTURE(record_parser, "record: the producer's trace continues, and malformed trace headers are ignored") {
  const std::string trace_id = "0af7651916cd43dd8448eb211c80319c", parent = "00-" + trace_id + "-b7ad6b7169203331-01";
  auto from =
      parse({.body = mug_receipt, .headers = {{"traceparent", parent}, {"X-Correlation-Id", "c-1"}}})->request.from;
  CHECK(from.trace.starts_with("00-" + trace_id));
  CHECK(from.trace != parent);
  CHECK(from.correlation == "c-1");
  from = parse({.body = mug_receipt, .headers = {{"traceparent", "?"}, {"correlation-id", "\xff"}}})->request.from;
  CHECK(from.trace.size() == parent.size());
  CHECK(from.correlation == from.trace.substr(3, trace_id.size()));
}

TEST_CASE_FIXTURE(record_parser, "record: a tracestate is kept, and a repeated traceparent starts a trace") {
  const std::string trace_id = "0af7651916cd43dd8448eb211c80319c", parent = "00-" + trace_id + "-b7ad6b7169203331-01";
  const auto continued =
      parse({.body = mug_receipt, .headers = {{"tracestate", "a=1"}, {"traceparent", parent}, {"TraceState", "b=2"}}});
  CHECK(tracestate_in(continued->request.from.trace) == "a=1,b=2");
  const auto repeated = parse({.body = mug_receipt, .headers = {{"traceparent", parent}, {"traceparent", parent}}});
  CHECK_FALSE(repeated->request.from.trace.starts_with("00-" + trace_id));
}

TEST_CASE_FIXTURE(record_parser, "record: a damaged record is a command, or has a short reason in UTF-8") {
  runtime::random_source damage(41);
  for (int round = 0; round < 3000; ++round) {
    record received{.key = "inventory/MUG-1", .body = round % 2 == 0 ? mug_receipt : R"({"command":{"receive":{}}})"};
    auto& text = round % 3 == 0 ? received.key : received.body;
    text.insert(damage.below(text.size()), 1 + 3000 * damage.below(2), static_cast<char>(damage.next()));
    const auto command = parse(received);
    if (command) continue;
    for (const auto& [name, value] : reason_headers(command.error())) {
      std::string json;
      schema::append_json_string(json, value);
      REQUIRE(schema::json_tape::parse(json)->root().text == value);
      REQUIRE(value.size() <= 3 * 1024);
    }
  }
}

TEST_CASE("incoming settings: missing and contradictory keys are reported") {
  const auto keys_of = [](const settings& connector) {
    std::string keys;
    for (const auto& problem : check(connector)) keys.append("[").append(problem.context).append("]");
    return keys;
  };
  CHECK(keys_of({}) == "[][]");
  CHECK(keys_of({.principal = "a", .scopes = {"*"}, .type = "cart", .command = "clear", .id_field = "id"}).empty());
  CHECK(keys_of({.principal = "a", .scopes = {"*"}, .command = "clear", .signal = "ok"}) == "[command][signal]");
  CHECK(keys_of({.principal = "a", .scopes = {"*"}, .id_field = "id"}) == "[id_field]");
  CHECK_FALSE(parse_principal("anonymous"));
  CHECK_FALSE(parse_principal("a b"));
  CHECK_FALSE(parse_scopes({"cart:read cart:manage"}));
  CHECK_FALSE(parse_tenant("a/b"));
  CHECK_FALSE(parse_name(""));
}

}  // namespace
}  // namespace bv::connector::inbound
