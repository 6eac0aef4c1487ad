#include <doctest/doctest.h>

#include <fstream>

#include "protocols/cluster/certificates/certificates.hpp"
#include "protocols/rpc/server/settings.hpp"
#include "runtime/clock.hpp"
#include "tests/storage/worlds.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/program/whole_program.hpp"

namespace node_tests {

using namespace bv;
using namespace bv::tools;

namespace {

/// A folder with a node's certificate, and files that people take for one.
struct files {
  files() {
    const auto now = runtime::system_clock().now();
    REQUIRE(cluster::make_authority({.folder = in("ca")}, now).has_value());
    const auto issued = cluster::issue_certificate(
        {.authority = in("ca"), .node = "node-1", .hosts = {"127.0.0.1"}, .out = folder.path}, now);
    REQUIRE(issued.has_value());
    certificate = issued->certificate_file;
    key = issued->key_file;
    std::ofstream{in("empty")};
    std::ofstream(in("locked")) << "-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n";
  }
  [[nodiscard]] std::string in(const std::string& name) const { return folder.path + "/" + name; }

  storage::scratch_folder folder;
  std::string certificate, key;
};

/// What is wrong with the files of RPC; of a cluster it is the same.
std::string told(const files& of, const std::string& certificate, const std::string& key) {
  node_config config;
  config.of<rpc::settings>().certificate = certificate;
  config.of<rpc::settings>().key = key;
  auto said = to_text(check_files(config, whole_program()));
  node_config clustered;
  clustered.cluster.seeds = {"127.0.0.1:9100"};
  clustered.cluster.certificate = certificate;
  clustered.cluster.key = key;
  clustered.cluster.authority = of.in("ca/ca.crt");
  CHECK(check_files(clustered, whole_program()).empty() == said.empty());
  return said;
}

}  // namespace

TEST_CASE("config files: what a node would end with at its start is told by a check") {
  const files of;
  const auto has = [](const std::string& text, const std::string& part) {
    CAPTURE(text);
    CHECK(text.find(part) != std::string::npos);
  };
  CHECK(told(of, of.certificate, of.key).empty());
  has(told(of, of.in("none"), of.key), "can't be read");
  has(told(of, of.in("empty"), of.key), "the file is empty");
  has(told(of, of.certificate, of.in("empty")), "the file is empty");
  has(told(of, of.key, of.certificate), "there is no CERTIFICATE in the file");
  has(told(of, of.certificate, of.certificate), "there is no PRIVATE KEY in the file");
  has(told(of, of.certificate, of.in("locked")), "the key has a passphrase");
}

TEST_CASE("config files: a certificate of another node, and a key of the data folder that is none, are told") {
  const files of;
  node_config config;
  config.node.id = "node-2";
  config.cluster.seeds = {"127.0.0.1:9100"};
  config.cluster.certificate = of.certificate;
  config.cluster.key = of.key;
  config.cluster.authority = of.in("ca/ca.crt");
  config.storage.encryption_key_file = of.in("empty");
  const auto problems = check_files(config, whole_program());
  REQUIRE(problems.size() == 2);
  CHECK(problems[0].code == "certificate_name_mismatch");
  CHECK(problems[1].code == "key_file_unusable");
}

}  // namespace node_tests
