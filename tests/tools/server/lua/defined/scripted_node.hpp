#pragma once

#include <stdlib.h>

#include <filesystem>
#include <fstream>

#include "base/schema/json/json.hpp"
#include "tests/sagas/hand_run_node.hpp"
#include "tools/server/lua/defined/lua_files.hpp"

namespace bv::test {

/// The domains of a file rules.lua with that text.
inline result<std::vector<domain>> domains_of_script(const std::string& text) {
  auto folder = (std::filesystem::temp_directory_path() / "bv-test-XXXXXX").string();
  REQUIRE(mkdtemp(folder.data()));
  std::ofstream(folder + "/rules.lua") << text;
  auto made = repl::domains_of_files({folder + "/rules.lua"}, {});
  std::filesystem::remove_all(folder);
  return made;
}

/// Why it is refused.
inline std::string fault_of_script(const std::string& text) {
  const auto made = domains_of_script(text);
  return made ? "it is taken" : describe(made.error());
}

/// One line of Lua: a tally adds numbers, refuses 13, and tells what it was given.
inline const std::string tally =
    "aggregate('tally', {state = {seen = {list = 'integer'}}, commands = {add = {n = {'integer', max = 99}}}, events = "
    "{added = {n = 'integer'}}, decide = function(_, c) if c.n == 13 then reject('unlucky', 'not 13') end return "
    "{'added', n = c.n} end, evolve = function(s, e) table.insert(s.seen, e.n) end})\n";

/// A node that hosts a script, and is asked in JSON. An error is answered as one line.
struct scripted_node {
  explicit scripted_node(const std::string& text) : scripted_node(checked(domains_of_script(text))) {}
  explicit scripted_node(std::vector<domain> domains) : hosted(std::move(domains)), here(hosted) {}

  static std::vector<domain> checked(result<std::vector<domain>> made) {
    const auto said = made ? std::string() : describe(made.error());
    REQUIRE_MESSAGE(said.empty(), said);
    return *std::move(made);
  }

  [[nodiscard]] const schema::aggregate_contract& contract(const entity_key& of) const {
    return **std::ranges::find(contracts, of.type(), [](const auto* one) { return std::string_view(one->name()); });
  }
  static entity_key key(const std::string& entity, const std::string& tenant = "default") {
    return *entity_key::parse(tenant + "/" + entity);
  }

  /// `command`: {"add": {"n": 1}}. Empty if it is accepted.
  std::string ask(const std::string& entity, const std::string& command, const std::string& tenant = "default") {
    const auto who = key(entity, tenant);
    std::string said = "no answer";
    here.node->entities().ask({.entity = who,
                               .command = *schema::to_message(contract(who).command_root(), command),
                               .from = {.principal = "ann", .source = runtime::origin::node}},
                              [&](const result<runtime::receipt>& got) { said = got ? "" : describe(got.error()); });
    here.run();
    here.advance(std::chrono::milliseconds{10});  // the read models rest between two turns
    return said;
  }
  void add(const std::string& id, int number, const std::string& tenant = "default") {
    REQUIRE(ask("tally/" + id, R"({"add": {"n": )" + std::to_string(number) + "}}", tenant) == "");
  }

  std::string state(const std::string& entity) {
    std::string said;
    here.node->entities().view({.entity = key(entity)}, [&](const result<runtime::entity_view>& got) {
      said = got ? *schema::to_json(contract(key(entity)).state(), got->state) : describe(got.error());
    });
    here.run();
    return said;
  }

  std::string query(const std::string& name, const std::string& parameters, const std::string& tenant = "default") {
    for (const auto& one : here.application.queries([&](auto view) { return here.node->projection_of(view); }))
      if (one->contract().name() == name) {
        const auto got = one->answer(*schema::to_message(one->contract().parameters(), parameters), {}, tenant);
        return got ? *schema::to_json(one->contract().answer(), *got) : describe(got.error());
      }
    return "no such query";
  }

  const std::vector<domain> hosted;
  const std::vector<const schema::aggregate_contract*> contracts = contracts_of(hosted);
  hand_run_node here;
};

}  // namespace bv::test

#define CHECK_HAS(text, part)                                    \
  do {                                                           \
    const std::string whole(std::string_view{text});             \
    CHECK_MESSAGE(whole.find(part) != std::string::npos, whole); \
  } while (false)
