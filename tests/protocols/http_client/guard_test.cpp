// Addresses are only judged here. What is connected to is a server of the test's own, on 127.0.0.1.
// covers: protocols/http_client/guarded_client.cpp
#include "protocols/http_client/guard.hpp"

#include <filesystem>

#include "base/text/split.hpp"
#include "protocols/cluster/certificates/certificates.hpp"
#include "protocols/http_client/guarded_client.hpp"
#include "runtime/clock.hpp"
#include "runtime/random.hpp"
#include "tests/protocols/http/core/core_fixture.hpp"

namespace bv::http_client {
namespace {

using namespace std::chrono_literals;

resolver knowing(std::vector<std::string> addresses) {
  return [=](const std::string&) { return addresses; };
}

std::string refusal_of(std::string_view text, std::vector<std::string> addresses, const char* allowed = nullptr) {
  std::vector<edge::network> networks;
  if (allowed) networks.push_back(edge::network::parse(allowed).value());
  const auto found = checked_addresses(parse_foreign_url(text)->server, knowing(addresses), networks);
  if (found) CHECK(*found == addresses);
  return found ? "" : found.error().code;
}

result<answer> sent_by(guarded_client& by, const std::string& to) {
  std::promise<result<answer>> outcome;
  auto came = outcome.get_future();
  by.send(parse_foreign_url(to).value(), {"GET"}, [&](result<answer> it) { outcome.set_value(std::move(it)); });
  return came.get();
}

const outbound_settings at_home{{edge::network::parse("127.0.0.0/8").value()}};

}  // namespace

TEST_CASE("guard: the first and the last address of each inner network are not global, their neighbours are") {
  for (const auto& one :
       split("0.0.0.0 0.255.255.255 10.0.0.0 10.255.255.255 100.64.0.0 100.127.255.255 127.0.0.1 "
             "169.254.0.0 169.254.255.255 172.16.0.0 172.31.255.255 192.0.0.255 192.0.2.1 192.88.99.1 "
             "192.168.0.0 192.168.255.255 198.18.0.0 198.19.255.255 198.51.100.1 203.0.113.1 224.0.0.0 "
             "255.255.255.255 :: ::1 ::8.8.8.8 64:ff9b:1::1 100::1 2001:db8::1 3fff::1 fc00:: fdff::1 "
             "fe80::1 fec0::1 ff02::1 2001:0:808:808::f7f7:f7f7 host 8.8.8 010.0.0.1 2606::1%eth0",
             ' '))
    CHECK_MESSAGE(!is_global(one), one);
  for (const auto& one : split("1.0.0.0 9.255.255.255 11.0.0.0 100.63.255.255 100.128.0.0 126.255.255.255 128.0.0.0 "
                               "169.253.255.255 169.255.0.0 172.15.255.255 172.32.0.0 192.0.1.0 192.167.255.255 "
                               "192.169.0.0 198.17.255.255 198.20.0.0 223.255.255.255 2001:200::1 2606::1",
                               ' '))
    CHECK_MESSAGE(is_global(one), one);
}

TEST_CASE("guard: an address of IPv6 that carries one of IPv4 is judged as that") {
  for (const auto* one : {"::ffff:10.0.0.1", "::ffff:7f00:1", "64:ff9b::a9fe:1", "2002:c0a8:101::808:808"})
    CHECK_MESSAGE(!is_global(one), one);
  for (const auto* one : {"::ffff:11.0.0.1", "64:ff9b::b00:1", "2002:b00:1::a00:1"}) CHECK_MESSAGE(is_global(one), one);
}

TEST_CASE("guard: one inner address among a name's is enough, unless its network is allowed") {
  CHECK(refusal_of("https://partner.invalid", {"11.0.0.1", "2606::1"}) == "");
  CHECK(refusal_of("https://partner.invalid", {"11.0.0.1", "10.0.0.1"}) == "address_refused");
  CHECK(refusal_of("https://partner.invalid", {"11.0.0.1", "10.0.0.1"}, "10.0.0.0/24") == "");
  CHECK(refusal_of("https://partner.invalid", {"10.0.1.1"}, "10.0.0.0/24") == "address_refused");
  CHECK(refusal_of("https://partner.invalid", {}) == "name_unknown");
  CHECK(refusal_of("http://partner.invalid", {"10.0.0.1"}, "10.0.0.0/24") == "");
  CHECK(refusal_of("http://partner.invalid", {"10.0.0.1", "11.0.0.1"}, "10.0.0.0/24") == "insecure_address");
}

TEST_CASE("guard: a URL has one reading, or none") {
  const auto read = parse_foreign_url("https://[2606::1]:8443?to=a@b/c").value();
  CHECK(read.server.host + " " + read.server.port + " " + read.target == "2606::1 8443 /?to=a@b/c");
  for (const auto* wrong :
       {"", "ftp://a", "https://", "https:///a", "https://a@b", "https://a:1@b/", "https://a\\@b", "https://a#b",
        "https://a:0", "https://a:65536", "https://a:", "https://a/b c", "https://a/\r\n", "https://ä", "https://[::1"})
    CHECK_MESSAGE(!parse_foreign_url(wrong), wrong);

  runtime::random_source chance(1);
  const auto pieces = split("a . : / ? @ [ ] # 80 ::1 % \n \\ 99999", ' ');
  for (int round = 0; round < 20'000; ++round) {
    std::string text = "https://";
    for (auto count = chance.below(7); count > 0; --count) text += pieces[chance.below(pieces.size())];
    if (const auto made = parse_foreign_url(text))
      REQUIRE_MESSAGE((made->target.starts_with('/') && made->server.host.find_first_of("/?@#\\\n") == text.npos),
                      text);
  }
}

TEST_CASE("guard: Retry-After is seconds or a date") {
  const auto now = parse_rfc3339("2026-11-21T08:00:00Z").value();
  const auto pause = [&](const char* text) { return answer{.retry_after = text}.pause_wanted(now).value_or(-1s); };
  CHECK(pause("120") == 120s);
  CHECK(pause("Sat, 21 Nov 2026 09:00:01 GMT") == 3601s);
  CHECK(pause("Sat, 21 Nov 2026 07:00:00 GMT") == 0s);
  for (const auto* wrong : {"", "-1", "1.5", "soon", "99999999999999999999"}) CHECK(pause(wrong) == -1s);
}

TEST_CASE("guarded client: it goes to the address that was judged, proves the name, and keeps the connection") {
  std::string folder = std::filesystem::temp_directory_path() / "bv-guard-XXXXXX";
  REQUIRE(::mkdtemp(folder.data()) != nullptr);
  const auto now = runtime::system_clock().now();
  auto trusting = at_home;
  trusting.authority = cluster::make_authority({.folder = folder + "/ca"}, now)->certificate_file;
  const auto shown = cluster::issue_certificate({folder + "/ca", "node", {"partner.invalid"}, folder}, now).value();
  http::test::echo_handler app;
  const auto certificate = tls::server_certificate::open({shown.certificate_file, shown.key_file}, {}).value();
  const auto server = http::core::start({.listen = "127.0.0.1:0", .certificate = certificate}, app).value();
  const auto port = ":" + std::to_string(server->port());

  guarded_client refusing({}, 30s, knowing({"127.0.0.1"}));
  CHECK(sent_by(refusing, "https://partner.invalid" + port).error().code == "address_refused");
  CHECK(server->counts().connections_accepted == 0);

  guarded_client client(trusting, 30s, knowing({"127.0.0.1"}));
  CHECK(sent_by(client, "https://partner.invalid" + port + "/a").value().body.starts_with("GET /a"));
  const auto large = sent_by(client, "https://partner.invalid" + port + "/shared").value();
  CHECK((large.status == 200 && large.body.empty()));
  CHECK(server->counts().connections_accepted == 1);
  CHECK(sent_by(client, "https://other.invalid" + port).error().code == "tls_failed");
  std::filesystem::remove_all(folder);
}

TEST_CASE("guarded client: a name that takes its time holds up no other") {
  http::test::fixture s;
  std::promise<void> release;
  std::atomic<int> ended{0};
  {
    guarded_client client(at_home, 30s, [released = release.get_future().share()](const std::string& host) {
      if (host == "slow.invalid") released.wait();
      return std::vector<std::string>{"127.0.0.1"};
    });
    const auto port = ":" + std::to_string(s.server->port());
    for (int i = 0; i < 32; ++i)
      client.send(parse_foreign_url("http://slow.invalid" + port).value(), {"GET"}, [&](const auto&) { ++ended; });
    CHECK(sent_by(client, "http://quick.invalid" + port).value().status == 200);
    CHECK(ended == 0);
    release.set_value();
  }
  CHECK(ended == 32);
}

}  // namespace bv::http_client
