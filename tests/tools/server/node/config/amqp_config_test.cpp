// covers: protocols/amqp/settings.cpp
#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

#include "protocols/amqp/settings.hpp"
#include "tests/roots.hpp"
#include "tools/server/node/config/config.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tools {
namespace {

constexpr const char* amqp_login = "[amqp]\nbrokers = ['localhost:5672']\nusername = 'a'\npassword = 'env:P'\n";

/// Where the first problem is.
std::string amqp_problem_place(const std::string& text) {
  const auto config = read_config(text, "node.toml", {}, whole_program());
  if (config) return "none";
  CHECK(config.error().front().message.find("hunter2") == std::string::npos);
  return config.error().front().context;
}

}  // namespace

TEST_CASE("config: AMQP has no default broker or login, and sends no password in plaintext to another machine") {
  CHECK(amqp_problem_place(amqp_login) == "none");
  CHECK(amqp_problem_place("[amqp.out.a]\nevents = ['cart']\nexchange = 'x'") != "none");
  CHECK(amqp_problem_place("[amqp]\nbrokers = ['localhost:5672']") == "node.toml:2");
  const std::string login = "[amqp]\nusername = 'a'\npassword = 'env:P'\n";
  for (const std::string line : {"brokers = ['mq.example:5672']", "brokers = ['amqp://a:hunter2@mq.example:5672']",
                                 "brokers = ['localhost']", "brokers = ['localhost:0']"})
    CHECK_MESSAGE(amqp_problem_place(login + line) == "node.toml:4", line);
  CHECK(amqp_problem_place(login + "brokers = ['mq.example:5671']\ntls = true") == "none");
  CHECK(amqp_problem_place(login + "brokers = ['mq.example:5672']\ninsecure = true") == "none");
  CHECK(amqp_problem_place("[amqp]\npassword = 'hunter2'") == "node.toml:2");
  CHECK(amqp_problem_place(amqp_login + std::string("authority = 'ca.crt'")) == "node.toml:5");
}

TEST_CASE("config: a mistake in an AMQP connector is reported at its line") {
  const auto outgoing = amqp_login + std::string("[amqp.out.a]\nevents = ['cart']\nexchange = 'x'\n");
  for (const std::string lines :
       {"routing_key = '{kind}'", "retry_delays = ['1s']", "retry_delays = ['31d']\nqueue = 'q'", "unroutable = 'drop'",
        "queue = 'q'\ndeclare = false", "queue = 'q'\n[amqp.out.b]\nevents = ['order']\nexchange = 'x'"})
    CHECK_MESSAGE(amqp_problem_place(outgoing + lines) == "node.toml:8", lines);
  const auto incoming =
      amqp_login + std::string("[amqp.in.a]\nprincipal = 'p'\nscopes = ['cart:manage']\nqueue = 'q'\n");
  CHECK(amqp_problem_place(incoming) == "none");
  for (const std::string lines :
       {"binding_keys = ['a']", "exchange = 'x'\ndeclare = false", "dead_letter_exchange = 'x'\nexchange = 'x'"})
    CHECK_MESSAGE(amqp_problem_place(incoming + lines) == "node.toml:9", lines);
  CHECK(amqp_problem_place(amqp_login + std::string("[amqp.both.a]")) == "node.toml:5");
}

TEST_CASE("config: the reference describes every AMQP key of a connector") {
  std::ifstream file(std::string(test::source_root()) + "/docs/reference/config.md");
  const std::string reference(std::istreambuf_iterator<char>(file), {});
  // The common keys come first.
  for (const auto& [direction, first_own] : {std::pair{"out", "exchange"}, std::pair{"in", "queue"}}) {
    const auto table = amqp::table().subtable(direction).value().subtable("name").value();
    const auto prefix = std::string("| `[amqp.") + direction + ".NAME] ";
    bool own = false;
    for (const auto& key : table.keys) {
      own = own || key.name == first_own;
      if (own) CHECK_MESSAGE(reference.find(prefix + key.name + "` |") != std::string::npos, key.name);
    }
    CHECK(own);
  }
}

}  // namespace bv::tools
