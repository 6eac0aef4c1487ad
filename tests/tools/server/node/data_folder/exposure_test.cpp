// covers: tools/server/node/data_folder/outbound_checks.cpp
// covers: actors/shared/payment_protocols.cpp actors/shared/card_provider/payments_protocol.cpp
#include "tools/server/node/data_folder/exposure.hpp"

#include <doctest/doctest.h>

#include <filesystem>

#include "tests/tools/server/node/kept_log.hpp"
#include "tools/server/node/data_folder/outbound_checks.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tools {
namespace {

struct exposed_folder {
  exposed_folder() { REQUIRE(::mkdtemp(path.data()) != nullptr); }
  ~exposed_folder() { std::filesystem::remove_all(path); }

  [[nodiscard]] node_config with(const std::string& text) const {
    return read_config(text, "node.toml", {{"BV_NODE_DATA_DIR", path}}, whole_program()).value();
  }
  [[nodiscard]] std::string refusal_of(const std::string& text) const {
    return to_text(check_exposure(with(text), whole_program()));
  }

  std::string path = std::filesystem::temp_directory_path() / "bv-exposure-XXXXXX";
};

const std::string open_http = "[http]\nlisten = \"0.0.0.0:8080\"\n";

}  // namespace

TEST_CASE("exposure: a port that others reach has to be meant") {
  const exposed_folder folder;
  for (const std::string here : {"127.0.0.1", "127.8.8.8", "localhost", "[::1]"})
    CHECK(folder.refusal_of("[http]\nlisten = \"" + here + ":8080\"").empty());
  CHECK(folder.refusal_of(open_http).find("trust_network = true") != std::string::npos);
  CHECK(folder.refusal_of("[rpc]\nlisten = \"[::]:9200\"").find("[rpc] listen") != std::string::npos);
  CHECK(folder.refusal_of(open_http + "[auth]\ntrust_network = true").empty());
  CHECK(folder.refusal_of(open_http + "enabled = false").empty());
  CHECK(folder.refusal_of("[rpc]\nlisten = \"[::]:9200\"\ninsecure = true").empty());
}

TEST_CASE("exposure: RPC and the CAF gateway need a certificate or `insecure`, even on a trusted network") {
  const exposed_folder folder;
  for (const std::string table : {"[rpc]", "[caf]"}) {
    CAPTURE(table);
    const auto open = table + "\nenabled = true\nlisten = \"0.0.0.0:9400\"\n";
    const auto problems = check_exposure(folder.with(open + "[auth]\ntrust_network = true"), whole_program());
    REQUIRE(problems.size() == 1);
    CHECK(problems[0].code == "insecure_listen");
    CHECK(folder.refusal_of(open + "insecure = true").empty());
  }
}

TEST_CASE("exposure: a port with its own certificate is not plaintext") {
  const exposed_folder folder;
  const std::string open = "[rpc]\nlisten = \"0.0.0.0:9200\"\ncertificate = \"a.crt\"\nkey = \"a.key\"\n[auth]\n";
  const auto with_logins =
      "mode = \"jwt\"\n[access]\nurl = \"http://localhost\"\nkey_file = \"" + folder.path + ".keys\"";
  CHECK(folder.refusal_of(open + with_logins).empty());
  CHECK(folder.refusal_of(open + "trust_network = true").empty());
  CHECK(folder.refusal_of(open).find("does not authenticate callers. Listen") != std::string::npos);
}

TEST_CASE("exposure: a node of an earlier release starts as it did, with a warning, until it has once needed none") {
  const exposed_folder folder;
  kept_log log;
  std::filesystem::create_directory(folder.path + "/log");
  for (int start = 0; start < 2; ++start) {
    CHECK(folder.refusal_of(open_http).empty());
    note_exposure(folder.with(open_http), whole_program(), log.log());
  }
  CHECK(log.text().find("open_to_network") != std::string::npos);
  note_exposure(folder.with(""), whole_program(), kept_log().log());
  CHECK_FALSE(folder.refusal_of(open_http).empty());
}

TEST_CASE("exposure: a new installation with a public URL must allow the mock payment provider") {
  const exposed_folder folder;
  const auto with_url = [&](const std::string& url) {
    return "[auth]\nmode = \"jwt\"\n[access]\nurl = \"" + url + "\"\nkey_file = \"" + folder.path + ".keys\"\n";
  };
  const auto in_public = with_url("https://shop.example");
  for (const auto* const url : {"https://shop.example", "https://127.0.0.1.example", "https://10.0.0.1:8443"})
    CHECK(folder.refusal_of(with_url(url)).find("allow_mock = true") != std::string::npos);
  for (const auto* const url : {"http://localhost:8080", "https://127.0.0.1", "https://shop.localhost"})
    CHECK(folder.refusal_of(with_url(url)).empty());
  CHECK(folder.refusal_of(in_public + "[payments]\nallow_mock = true").empty());
  CHECK(folder.refusal_of(in_public + "[stripe]\nenabled = true\nkey = \"env:A\"\nwebhook_secret = \"env:B\"").empty());

  kept_log log;
  std::filesystem::create_directory(folder.path + "/log");
  const auto config = folder.with(in_public);
  const runtime::system_clock time{};
  const auto timer = sagas::make_thread_timer();
  const auto write = [&](runtime::note_level, std::string_view component, std::string_view message, log_fields fields) {
    log.log().write(log_level::warning, component, message, fields);
  };
  for (const auto* service : outbound_services_of(*whole_program().protocols))
    service->make(outbound_host_of(config, whole_program()), time, *timer, write)->start();
  CHECK(log.text().find("mock_payments") != std::string::npos);
  CHECK(folder.refusal_of(in_public).empty());
  write_outbound_markers(folder.with(""), with_apps(whole_program(), app_names()).value());
  CHECK_FALSE(folder.refusal_of(in_public).empty());
}

}  // namespace bv::tools
