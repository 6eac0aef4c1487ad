#include "tools/cli/bv/manual/wrong_command.hpp"

#include <doctest/doctest.h>

#include <CLI/CLI.hpp>

namespace bv_manual_tests {

using bv::tools::wrong_command;

namespace {

/// What is said of `words`; empty if they are fine, or wrong in another way.
std::string said_of(const std::string& words) {
  CLI::App app;
  app.name("bv");
  app.require_subcommand(1);
  app.add_subcommand("node")->add_option("--config")->required();
  auto* admin = app.add_subcommand("admin");
  admin->require_subcommand(1);
  admin->add_subcommand("nodes");
  admin->add_subcommand("shards");
  auto* ca = admin->add_subcommand("ca");
  ca->require_subcommand(1);
  ca->add_subcommand("issue");
  try {
    app.parse(words);
  } catch (const CLI::ParseError&) {
    return wrong_command(app);
  }
  return {};
}

}  // namespace

TEST_CASE("wrong command: the word that names none is told, with what there is, at each level") {
  CHECK(said_of("nodse") == "bv: there is no `nodse`; did you mean `bv node`?\nThere are: node, admin");
  CHECK(said_of("admin status") == "bv admin: there is no `status`\nThere are: nodes, shards, ca");
  CHECK(said_of("admin shard --json") ==
        "bv admin: there is no `shard`; did you mean `bv admin shards`?\nThere are: nodes, shards, ca");
  CHECK(said_of("admin ca isue") ==
        "bv admin ca: there is no `isue`; did you mean `bv admin ca issue`?\nThere are: issue");
}

TEST_CASE("wrong command: one that stands further down is shown where it is") {
  CHECK(said_of("shards") == "bv: there is no `shards`; did you mean `bv admin shards`?\nThere are: node, admin");
}

TEST_CASE("wrong command: who names none is told which there are") {
  CHECK(said_of("") == "bv: specify a subcommand: node, admin");
  CHECK(said_of("admin") == "bv admin: specify a subcommand: nodes, shards, ca");
}

TEST_CASE("wrong command: other mistakes are none") {
  CHECK(said_of("admin nodes").empty());
  CHECK(said_of("node").empty());
}

}  // namespace bv_manual_tests
