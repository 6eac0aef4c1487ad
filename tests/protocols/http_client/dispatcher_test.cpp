// covers: protocols/http_client/authorities.cpp
// covers: protocols/http_client/channel.cpp
#include "protocols/http_client/dispatcher.hpp"

#include <filesystem>

#include "protocols/cluster/certificates/certificates.hpp"
#include "runtime/clock.hpp"
#include "tests/protocols/http/core/core_fixture.hpp"

namespace bv::http_client {
namespace {

using namespace std::chrono_literals;

/// A server with a certificate for `host` of an authority of its own.
struct secured_server {
  explicit secured_server(const std::string& host, std::chrono::days age = {}) {
    REQUIRE(::mkdtemp(folder.data()) != nullptr);
    const auto then = runtime::system_clock().now() - age;
    trusting.authority = cluster::make_authority({.folder = folder + "/ca"}, then)->certificate_file;
    const auto shown = cluster::issue_certificate({folder + "/ca", "node", {host}, folder}, then).value();
    sockets = http::core::start(
                  {.listen = "127.0.0.1:0",
                   .certificate = tls::server_certificate::open({shown.certificate_file, shown.key_file}, {}).value()},
                  app)
                  .value();
  }
  ~secured_server() { std::filesystem::remove_all(folder); }
  [[nodiscard]] address as(const std::string& host) const {
    return parse_address("https://" + host + ":" + std::to_string(sockets->port())).value();
  }

  std::string folder = std::filesystem::temp_directory_path() / "bv-client-XXXXXX";
  options trusting;
  http::test::echo_handler app;
  std::unique_ptr<http::core> sockets;
};

std::future<result<answer>> sent_by(dispatcher& by, const address& to, const std::string& target) {
  const auto outcome = std::make_shared<std::promise<result<answer>>>();
  by.send(to, {"GET", target}, [outcome](result<answer> came) { outcome->set_value(std::move(came)); });
  return outcome->get_future();
}

std::string why_not(const address& to, const options& how) {
  const auto came = get(to, "/", how);
  return came ? "" : came.error().code + came.error().message.substr(came.error().message.rfind(':'));
}

}  // namespace

TEST_CASE("client: TLS with a server that proves its name or its address, for more than one request") {
  for (const auto* host : {"localhost", "127.0.0.1"}) {
    const secured_server s(host);
    connection kept(s.as(host), s.trusting);
    CHECK(kept.ask({"POST", "/a", {}, "{}"})->body == "POST /a {}");
    CHECK(kept.ask({"GET", "/shared"})->body.size() == 100'000);
    CHECK(s.sockets->counts().connections_accepted == 1);
  }
  CHECK(parse_address("https://shop.example")->port == "443");
}

TEST_CASE("client: nothing is sent to a server of another name, of another authority, out of date or without TLS") {
  const secured_server s("shop.example"), old("localhost", std::chrono::days{400}), sound("localhost");
  CHECK(why_not(s.as("localhost"), s.trusting) == "tls_failed: hostname mismatch");
  CHECK(why_not(s.as("127.0.0.1"), s.trusting) == "tls_failed: IP address mismatch");
  CHECK(why_not(old.as("localhost"), old.trusting) == "tls_failed: certificate has expired");
  CHECK(why_not(sound.as("localhost"), s.trusting).starts_with("tls_failed"));
  CHECK(why_not(sound.as("localhost"), {}).starts_with("tls_failed"));
  CHECK(why_not(sound.as("localhost"), {.authority = sound.folder + "/none"}).starts_with("tls_failed"));
  CHECK(s.sockets->counts().requests + old.sockets->counts().requests + sound.sockets->counts().requests == 0);
  http::test::fixture clear({.request_timeout = 200ms});
  CHECK(why_not({"127.0.0.1", std::to_string(clear.server->port()), {}, true}, s.trusting).starts_with("tls_failed"));
}

TEST_CASE("client: a text that would add to a request is not sent") {
  http::test::fixture s;
  connection to({"127.0.0.1", std::to_string(s.server->port())});
  CHECK(to.ask({"GET", "/", {{"X-User-Id", "ann\r\nX-Other: 1"}}}).error().code == "bad_request");
  CHECK(to.ask({"GET", "/ HTTP/1.0"}).error().code == "bad_request");
}

TEST_CASE("dispatcher: one thread has many requests under way, and who is slow holds nobody up") {
  secured_server s("localhost");
  std::optional<dispatcher> by(std::in_place, s.trusting, 21);
  std::vector<std::future<result<answer>>> slow;
  std::vector<http::responder> waiting;
  const auto one_more = [&] {
    slow.push_back(sent_by(*by, s.as("localhost"), "/wait"));
    waiting.push_back(s.app.waiting.take());
  };
  while (slow.size() < 20) one_more();
  CHECK(sent_by(*by, s.as("localhost"), "/quick").get()->body == "GET /quick ");
  one_more();
  CHECK(sent_by(*by, s.as("localhost"), "/quick").get().error().code == "too_many_requests");
  waiting[7].send(http::response{});
  CHECK(slow[7].get()->status == 200);
  by.reset();
  CHECK(slow[8].get().error().code == "cancelled");
}

TEST_CASE("dispatcher: a server that says nothing is given up in time") {
  http::test::fixture s({.drain_timeout = 0ms});
  dispatcher by({.within = 100ms});
  CHECK(sent_by(by, {"127.0.0.1", std::to_string(s.server->port())}, "/wait").get().error().code == "timeout");
}

}  // namespace bv::http_client
