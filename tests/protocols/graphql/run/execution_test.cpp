#include "protocols/graphql/run/execution.hpp"

#include <doctest/doctest.h>
#include <fmt/format.h>

#include "base/schema/contract_files.hpp"
#include "base/schema/shared_contracts.hpp"
#include "protocols/graphql/engine.hpp"
#include "tests/protocols/edge/empty_log.hpp"

namespace bv::graphql {
namespace {

constexpr const char* people = R"(
@0xb1e7c0a1d5f0f0b2;
using Bv = import "/protocols/schema/bv.capnp";
$Bv.aggregate(name = "person", domain = "test");
struct Friend { id @0 :Text $Bv.refers("person"); }
struct State { friends @0 :List(Friend); }
struct A {}
struct B {}
struct Command { union { a @0 :A; b @1 :B; } }
struct Event { union { a @0 :A; b @1 :B; } }
)";

/// Answers when the test says so.
struct patient_node final : runtime::gateway {
  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    waiting.emplace_back("!" + std::string(request.entity.id()), [answer] { answer(runtime::receipt{1}); });
  }
  void view(runtime::view_request request, runtime::view_handler answer) override {
    const std::string id(request.entity.id());
    waiting.emplace_back(id, [=, this] { answer(runtime::entity_view{1, *schema::to_message(*state, states[id])}); });
  }

  /// Who was asked for before any answer came, in the order of the names; then all are answered.
  std::string round() {
    auto all = std::exchange(waiting, {});
    std::ranges::sort(all, {}, &decltype(waiting)::value_type::first);
    std::string names;
    for (const auto& [name, answer] : all) names += name + ' ';
    for (const auto& [name, answer] : all) answer();
    return names;
  }

  const schema::struct_type* state = nullptr;
  std::map<std::string, std::string> states;
  std::vector<std::pair<std::string, std::function<void()>>> waiting;
};

struct running {
  explicit running(std::string_view query, std::map<std::string, std::string> states) {
    node.state = &contracts.aggregates.at("person").state();
    node.states = std::move(states);
    const auto who = door.callers().identify({.wire = "test", .user = "ada"}).value();
    execute(served->prepare({query}, who).value(), {door, who, {}},
            [this](const auto& write) { answer = write().json; });
  }

  const schema::contract_set contracts =
      schema::parse_contracts(
          {{"person.capnp", people}, {"protocols/schema/bv.capnp", std::string(schema::shared_contracts::vocabulary)}})
          .value();
  patient_node node;
  edge::test::empty_log log{1};
  edge::door door{{.entities = node, .events = log, .aggregates = {&contracts.aggregates.at("person")}}};
  std::unique_ptr<engine> served = engine::make(door, {}).value();
  std::string answer;
};

}  // namespace

TEST_CASE("execution: entities are asked for together, and each once") {
  running it(
      R"({ x: person(id: "a") { friends { person { friends { person { id } } } } } y: person(id: "a") { id } person(id: "b") { id } })",
      {{"a", R"({"friends":[{"id":"b"},{"id":"c"},{"id":"d"},{"id":"c"}]})"},
       {"c", R"({"friends":[{"id":"a"},{"id":"e"}]})"}});
  CHECK(it.node.round() == "a b ");
  CHECK(it.node.round() == "c d ");
  CHECK(it.answer.empty());
  CHECK(it.node.round() == "e ");
  CHECK(it.answer.find(R"({"friends":[{"person":{"id":"a"}},{"person":{"id":"e"}}]})") != std::string::npos);
}

TEST_CASE("execution: one request has only so many questions at the door at a time") {
  std::string friends;
  for (int i = 0; i < 100; ++i) friends += fmt::format(R"({}{{"id":"f{}"}})", i == 0 ? "" : ",", i);
  running it(R"({ person(id: "a") { friends { person { id } } } })", {{"a", R"({"friends":[)" + friends + "]}"}});
  it.node.round();
  CHECK(std::ranges::count(it.node.round(), ' ') == 64);
  CHECK(std::ranges::count(it.node.round(), ' ') == 36);
  CHECK(it.answer.find("errors") == std::string::npos);
  CHECK(it.answer.find(R"("f99")") != std::string::npos);
}

TEST_CASE("execution: a command waits until the one before it is answered and its payload is read") {
  running it(R"(mutation { personA(id: "a") { person { id } } __typename personB(id: "a") { person { id } } })", {});
  for (const auto* next : {"!a ", "a ", "!a ", "a ", ""}) CHECK(it.node.round() == next);
  CHECK(it.answer.starts_with(
      R"({"data":{"personA":{"person":{"id":"a"}},"__typename":"Mutation","personB":{"person":{"id":"a"}}})"));
}

}  // namespace bv::graphql
