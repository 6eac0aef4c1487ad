#pragma once

#include <doctest/doctest.h>

#include <memory>
#include <string>

#include "protocols/edge/door/door.hpp"
#include "protocols/http/server.hpp"
#include "protocols/http/settings.hpp"
#include "protocols/rest/service.hpp"
#include "protocols/websocket/service.hpp"
#include "protocols/websocket/settings.hpp"
#include "tests/protocols/http/core/raw_client.hpp"
#include "tests/protocols/rest/coupons.hpp"
#include "tests/protocols/rest/fake_node.hpp"
#include "tests/protocols/rest/find_coupons.hpp"

namespace bv::rest::test {

using http::test::raw_answer;
using http::test::raw_client;
using coupon_contract = bv::test::coupon::contract;
using book_contract = bv::test::coupon_book::contract;

/// HTTP with REST and WebSocket on it, over a fake node with the test's own aggregates.
struct coupon_server {
  explicit coupon_server(http::settings how = {}, std::function<result<void>()> ready = {},
                         edge::door_options door_options = {}, const websocket::settings& sockets = {})
      : door({.entities = node,
              .events = node,
              .aggregates = {&coupon_contract::reflection(), &book_contract::reflection()},
              .queries = {std::make_shared<find_coupons>(), std::make_shared<print_coupon>()},
              .name = "n1"},
             std::move(door_options)) {
    how.listen.port = 0;
    how.threads = 1;
    edge::environment around;
    around.config.of<http::settings>() = std::move(how);
    around.config.of<websocket::settings>() = sockets;
    around.ready = std::move(ready);
    around.metrics = [](edge::metrics_format format) {
      return std::string("# HELP up Whether it is.\nup 1\n") +
             (format == edge::metrics_format::openmetrics ? "# EOF\n" : "");
    };
    http = std::make_unique<http::server>(around);
    around.http = http->places();
    rest = std::make_unique<service>(around);
    web_sockets = websocket::make_service(around);
    if (const auto added = web_sockets->serve(door); !added) FAIL(describe(added.error()));
    if (const auto added = rest->serve(door); !added) FAIL(describe(added.error()));
    if (const auto started = http->serve(door); !started) FAIL(describe(started.error()));
  }

  ~coupon_server() { stop(); }

  /// As a node does it.
  void take_up(const http::settings& how) const {
    config::values chosen;
    chosen.of<http::settings>() = how;
    http->take_up(chosen);
  }
  void stop() {
    http->drain();
    http->stop();
    door.stop();
  }

  raw_client connect() const { return raw_client(http->port()); }

  /// One request on a connection of its own.
  raw_answer ask(std::string_view method, std::string_view target, std::string_view fields = "",
                 std::string_view body = "") const {
    raw_client client(http->port());
    client.send(text(method, target, fields, body));
    return client.answer(method == "HEAD");
  }

  static std::string text(std::string_view method, std::string_view target, std::string_view fields = "",
                          std::string_view body = "") {
    std::string request = std::string(method) + " " + std::string(target) + " HTTP/1.1\r\nHost: h\r\n";
    request += fields;
    if (!body.empty()) {
      if (fields.find("Content-Type") == fields.npos) request += "Content-Type: application/json\r\n";
      request += "Content-Length: " + std::to_string(body.size()) + "\r\n";
    }
    return request + "\r\n" + std::string(body);
  }

  /// A new coupon's id.
  std::string issue(std::string_view body = R"({"percent":10})") const {
    const auto answer = ask("POST", "/api/coupons", "X-User-Id: ann\r\n", body);
    REQUIRE(answer.status == 201);
    return answer.field("Location").substr(std::string_view("/api/coupons/").size());
  }

  fake_node node{{std::make_shared<runtime::typed_aggregate<coupon_contract>>(),
                  std::make_shared<runtime::typed_aggregate<book_contract>>()}};
  edge::door door;
  std::unique_ptr<edge::service> web_sockets;
  std::unique_ptr<service> rest;
  std::unique_ptr<http::server> http;  // first its paths go, then what they lead to
};

inline bool holds(const raw_answer& answer, std::string_view text) {
  return answer.body.find(text) != answer.body.npos;
}

}  // namespace bv::rest::test
