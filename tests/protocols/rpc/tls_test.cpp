#include "protocols/rpc/tls.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <filesystem>
#include <fstream>

#include "protocols/cluster/certificates/certificates.hpp"
#include "tests/protocols/local/deep_folder.hpp"
#include "tests/protocols/rpc/raw_peer.hpp"
#include "tests/protocols/rpc/served_coupons.hpp"

namespace rpc_tests {

using namespace bv;
using namespace bv::rpc;
using namespace bv::rpc::test;

TEST_CASE("TLS: the node proves its name, and who speaks in the clear gets nothing") {
  const local::deep_folder place;
  const auto now = runtime::system_clock().now();
  REQUIRE(cluster::make_authority({.folder = place.root + "/ca"}, now).has_value());
  REQUIRE(cluster::make_authority({.folder = place.root + "/other"}, now).has_value());
  const auto issued = cluster::issue_certificate(
      {.authority = place.root + "/ca", .node = "node-a", .hosts = {"127.0.0.1", "localhost"}, .out = place.root}, now);
  REQUIRE(issued.has_value());
  served_coupons world(
      {.places = {{.where = "127.0.0.1:0", .certificate = issued->certificate_file, .key = issued->key_file}},
       .bounds = {.greeting_timeout = std::chrono::milliseconds(2'000)}});
  const auto port = std::to_string(world.served->port());
  const auto authority = place.root + "/ca/ca.crt";

  const auto by_host = connect("localhost:" + port, {.tls = tls_options{.authority = authority}});
  CHECK(ask(*by_host, issue("c1")).has_value());
  const auto by_name = connect("127.0.0.1:" + port, {.tls = tls_options{.authority = authority, .name = "node-a"}});
  CHECK(view(*by_name, "c1")->version == 1);

  CHECK_FALSE(
      remote_client::connect("127.0.0.1:" + port, {.tls = tls_options{.authority = authority, .name = "node-b"}}));
  CHECK_FALSE(remote_client::connect(
      "127.0.0.1:" + port, {.tls = tls_options{.authority = place.root + "/other/ca.crt", .name = "node-a"}}));
  CHECK_FALSE(remote_client::connect("127.0.0.1:" + port));
}

TEST_CASE("TLS: a renewed certificate counts from the next connection on, and one that is being written not yet") {
  const local::deep_folder place;
  const auto now = runtime::system_clock().now();
  const auto issue_from = [&](const std::string& authority, const std::string& out) {
    REQUIRE(cluster::make_authority({.folder = place.root + "/" + authority}, now).has_value());
    const auto issued = cluster::issue_certificate({.authority = place.root + "/" + authority,
                                                    .node = "node-a",
                                                    .hosts = {"127.0.0.1"},
                                                    .out = place.root + "/" + out},
                                                   now);
    REQUIRE(issued.has_value());
    return *issued;
  };
  const auto first = issue_from("ca", "now"), next = issue_from("other", "next");
  served_coupons world(
      {.places = {{.where = "127.0.0.1:0", .certificate = first.certificate_file, .key = first.key_file}}});
  const auto address = "127.0.0.1:" + std::to_string(world.served->port());
  const auto trusts = [&](const std::string& authority) {
    return remote_client::connect(
               address, {.tls = tls_options{.authority = place.root + "/" + authority + "/ca.crt", .name = "node-a"}})
        .has_value();
  };
  const auto replace = std::filesystem::copy_options::overwrite_existing;
  std::filesystem::copy_file(next.certificate_file, first.certificate_file, replace);  // its key is not there yet
  CHECK(trusts("ca"));
  std::filesystem::copy_file(next.key_file, first.key_file, replace);
  // The server looks once a second.
  const auto late = std::chrono::steady_clock::now() + std::chrono::seconds(20);
  while (!trusts("other") && std::chrono::steady_clock::now() < late) {
  }
  CHECK(trusts("other"));
  CHECK_FALSE(trusts("ca"));
}

TEST_CASE("TLS: files that are none are named") {
  const local::deep_folder place;
  const auto path = place.root + "/a.pem";
  std::ofstream(path) << "no certificate";
  const auto refused = server_tls(path, path);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == "bad_certificate");
  CHECK(refused.error().context == path);
  CHECK(server_tls("/nowhere", path).error().context == "/nowhere");
  CHECK(client_tls(path).error().code == "bad_certificate");
}

}  // namespace rpc_tests
