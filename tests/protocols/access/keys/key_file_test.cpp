#include "protocols/access/keys/key_file.hpp"

#include <doctest/doctest.h>

#include <filesystem>
#include <fstream>
#include <random>
#include <sstream>

#include "base/sha256.hpp"
#include "protocols/access/keys/keyring.hpp"
#include "protocols/access/keys/signing_keys.hpp"
#include "protocols/edge/ids.hpp"

namespace bv::access {
namespace {

struct new_key_file {
  new_key_file() { REQUIRE(key_file::create(path)); }
  ~new_key_file() { std::filesystem::remove(path); }
  [[nodiscard]] bytes content() const {
    return (std::ostringstream() << std::ifstream(path, std::ios::binary).rdbuf()).str();
  }
  void replace(const bytes& with) const { std::ofstream(path, std::ios::binary) << with; }
  [[nodiscard]] std::unique_ptr<key_file> opened() const { return key_file::open(path).value(); }

  const std::string path = std::filesystem::temp_directory_path() / ("bv-keys-" + edge::random_hex(8));
};

TEST_CASE("key file: a key that is destroyed is gone for good, and all others stay as they are") {
  const new_key_file file;
  std::mt19937_64 lots(19);
  std::map<std::uint64_t, std::optional<bytes>> expected{{0, {}}, {UINT64_MAX, {}}};
  for (int i = 0; i < 60; ++i) {
    const auto number = lots();
    expected.insert({{number, {}}, {number ^ 1, {}}, {number ^ (std::uint64_t{1} << i), {}}});
  }
  auto keys = file.opened();
  for (auto& [number, key] : expected) REQUIRE((key = keys->key(number)));
  for (auto& [number, key] : expected)
    if (lots() % 2 == 0) {
      REQUIRE(keys->key(number) == key);
      REQUIRE(keys->destroy(number));
      CHECK(keys->key(number) == (key = std::nullopt));
    }
  CHECK(key_file::open(file.path).error().code == "key_file_in_use");
  keys.reset();
  keys = file.opened();
  for (const auto& one : expected) CHECK(keys->key(one.first) == one.second);
}

TEST_CASE("key file: no seed on the way to a destroyed key is left in it") {
  const new_key_file file;
  auto seed = file.content().substr(64, 32);
  const auto key = file.opened()->key(0);
  REQUIRE(file.opened()->destroy(0));
  for (int depth = 0; depth <= 64; ++depth, seed = sha256(seed + '0')) {
    CHECK(file.content().find(seed) == bytes::npos);
    CHECK((seed == key) == (depth == 64));
  }
}

TEST_CASE("key file: a crash while a key is destroyed loses no other; damage is refused") {
  const new_key_file file;
  const auto before = file.content();
  const auto neighbour = file.opened()->key(6);
  REQUIRE(file.opened()->destroy(7));
  const auto after = file.content();
  for (const std::size_t written : {1, 64, 1000, 4096}) {
    file.replace(before + after.substr(before.size(), written));
    CHECK(file.opened()->key(6) == neighbour);
    REQUIRE(file.opened()->destroy(7));
    CHECK(file.content() == after);
  }
  for (const auto& damaged : {bytes(), bytes(after).replace(200, 2, "xy"), after.substr(128)}) {
    file.replace(damaged);
    CHECK(key_file::open(file.path).error().code == "key_file_damaged");
  }
  CHECK(key_file::create(file.path).error().code == "key_file_exists");
}

/// An issuer whose version is moved by somebody else before each of the first commands.
struct busy_issuer final : runtime::gateway {
  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    ++version;
    if (overtaken-- > 0) return answer(failure(error_kind::conflict, "version_mismatch", ""));
    identity::issuer::command wish;
    REQUIRE(identity::issuer::contract::decode(request.command, wish));
    state.keys = std::get<identity::issuer::add_keys>(wish).keys;
    answer({});
  }
  void view(runtime::view_request, runtime::view_handler answer) override {
    answer(runtime::entity_view{version, encode(state)});
  }

  int overtaken = 0;
  std::uint64_t version = 0;
  identity::issuer::state state;
};

TEST_CASE("signing keys: the first are made although an erasure comes between, and open with their key file alone") {
  const new_key_file file, other_file;
  const keyring keys(file.opened()), other_keys(other_file.opened());
  busy_issuer node;
  node.overtaken = 1;
  const records kept(node);
  signing_keys signing(kept, keys, {});
  REQUIRE(signing.rotate_if_older(std::chrono::days{30}));
  CHECK(signing.published().value().at("keys").as_array().size() == 2);
  CHECK(signing_keys(kept, other_keys, {}).bind_key_file().error().code == "wrong_key_file");
}

TEST_CASE("keyring: a text is its person's, a ticket its purpose's and its time's") {
  const new_key_file file;
  keyring keys(file.opened());
  const auto hers = keys.seal("default", "ada", "text").value(), his = keys.seal("acme", "ada", "text").value();
  CHECK(keys.seal("default", "ada", "text") == hers);
  CHECK(keys.is_sealed_for("default", "ada", hers));
  for (const auto& other : {his, std::string("text"), std::string(sealed_prefix)})
    CHECK_FALSE(keys.is_sealed_for("default", "ada", other));
  CHECK(keys.seal("default", "ada", "") == "");
  REQUIRE(keys.erase("default", "ada"));
  CHECK_FALSE(keys.seal("default", "ada", ""));
  CHECK(keys.open(hers) == "");
  CHECK(keys.open(his) == "text");
  CHECK(keys.seal("default", "ada", "more").error().code == "person_erased");

  const std::vector<std::string> fields{"", {"a\0b", 3}, ""};
  const auto ticket = keys.ticket("code", fields, {10});
  CHECK(keys.fields_of("code", ticket, {9}) == fields);
  CHECK_FALSE(keys.fields_of("code", ticket, {10}));
  CHECK_FALSE(keys.fields_of("refresh", ticket, {9}));
  CHECK_FALSE(keys.fields_of("code", ticket.substr(4), {9}));
}

}  // namespace
}  // namespace bv::access
