// covers: protocols/postgres/settings.cpp
#include <doctest/doctest.h>

#include "tools/server/node/config/config.hpp"
#include "tools/server/program/whole_program.hpp"

namespace bv::tools {
namespace {

/// Where the first problem is.
std::string postgres_problem_place(const std::string& text) {
  const auto config = read_config(text, "node.toml", {}, whole_program());
  if (config) return "none";
  CHECK(config.error().front().message.find("hunter2") == std::string::npos);
  return config.error().front().context;
}

}  // namespace

TEST_CASE("config: PostgreSQL has no default server, and sends no password in plaintext to another machine") {
  const std::string login = "[postgres]\ndatabase = 'd'\nusername = 'a'\npassword = 'env:P'\n";
  CHECK(postgres_problem_place("[postgres.out.a]\nevents = ['cart']") != "none");
  CHECK(postgres_problem_place("[postgres]\nserver = 'localhost:5432'") == "node.toml:2");
  CHECK(postgres_problem_place("[postgres]\npassword = 'hunter2'") == "node.toml:2");
  for (const std::string line :
       {"server = 'db.example:5432'", "server = 'postgres://a:hunter2@db.example:5432'", "server = 'password=hunter2'",
        "server = 'localhost'", "server = 'localhost:0'", "authority = 'ca.crt'\nserver = 'localhost:5432'"})
    CHECK_MESSAGE(postgres_problem_place(login + line) == "node.toml:5", line);
  for (const std::string lines : {"server = 'localhost:5432'", "server = 'db.example:5432'\ntls = true",
                                  "server = 'db.example:5432'\ninsecure = true"})
    CHECK_MESSAGE(postgres_problem_place(login + lines) == "none", lines);
}

TEST_CASE("config: PostgreSQL's standbys need the same protection, and verify_host = false needs an authority") {
  const std::string server =
      "[postgres]\nserver = 'localhost:5432'\ndatabase = 'd'\nusername = 'a'\npassword = 'env:P'\n";
  for (const std::string line :
       {"standbys = ['db.example:5432']", "standbys = ['postgres://a:hunter2@db.example:5432']",
        "standbys = ['localhost']", "verify_host = false\ntls = true"})
    CHECK_MESSAGE(postgres_problem_place(server + line) == "node.toml:6", line);
  CHECK(postgres_problem_place(server + "standbys = ['a.example:5432', 'b.example:5432']\ntls = true") == "none");
}

TEST_CASE("config: each PostgreSQL connector has its own valid schema, and no envelope") {
  const std::string first =
      "[postgres]\nserver = 'localhost:5432'\ndatabase = 'd'\nusername = 'a'\npassword = 'env:P'\n"
      "[postgres.out.a]\nevents = ['cart']\n";
  for (const std::string line : {"schema = 'Shop'", "schema = 'pg_shop'", "schema = 'a;b'", "envelope = 'cloudevents'"})
    CHECK_MESSAGE(postgres_problem_place(first + line) == "node.toml:8", line);
  const auto second = first + "[postgres.out.b]\nevents = ['order']\n";
  CHECK(postgres_problem_place(second) != "none");
  CHECK(postgres_problem_place(second + "schema = 'orders'") == "none");
}

}  // namespace bv::tools
