// covers: sagas/library/domain.cpp
#include <doctest/doctest.h>

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/domain.hpp>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/saga.hpp>
#include <bitvelocity/system_invariant.hpp>
#include <bitvelocity/testing.hpp>

#include "tests/sagas/library/board.hpp"

namespace bv::test::board {
namespace {

runtime::logged_event logged_pin(const std::string& text, std::string_view type = "board") {
  return {.entity = entity_key::trusted("default", type, "a"),
          .version = 4,
          .payload = contract::encode(event(pinned{text})),
          .principal = "ada"};
}

struct pins_differ {
  complaint on(const happened<event>& fact) {
    if (seen.insert(std::get<pinned>(fact.event).text).second) return {};
    return std::string(fact.principal) + " repeats a notice";
  }
  static complaint on(const happened<sagas::run::event>&) { return {}; }
  [[nodiscard]] complaint at_end() const { return seen.empty() ? complaint("no notice") : std::nullopt; }
  std::set<std::string> seen;
};

}  // namespace

TEST_CASE("react_to: the function gets the event's entity, version and principal, and may do nothing") {
  const auto rule = react_to<contract, pinned>("copy", [](const happened<pinned>& fact) -> std::optional<call> {
    if (fact.event.text.empty()) return std::nullopt;
    return to<contract>(std::string(fact.id) + std::to_string(fact.version), pin{std::string(fact.principal)});
  });
  CHECK_FALSE(rule.needs_state);
  CHECK(rule.respond(logged_pin(""), {}).value().empty());
  const auto made = rule.respond(logged_pin("x"), {}).value().at(0);
  CHECK(made.id == "a4");
  CHECK(made.body == contract::encode(command(pin{"ada"})));
}

TEST_CASE("react_to: a function with two parameters gets the state") {
  const auto rule = react_to<contract, pinned>("copy", [](const happened<pinned>&, const state& current) {
    return std::vector<call>(current.count, to<contract>("b", pin{"x"}));
  });
  CHECK(rule.needs_state);
  CHECK(rule.respond(logged_pin("x"), contract::encode(state{3})).value().size() == 3);
}

TEST_CASE("saga: a signal and a cancellation go to the saga that to_saga starts") {
  const std::string id = "an id with spaces";
  const auto started = sagas::to_request(to_saga("round", id, notice{}), "default", "", {}).entity;
  const auto rule =
      react_to<contract, pinned>("signal", [&](const auto&) { return signal_saga("round", id, "done", "7"); });
  const auto signal = rule.respond(logged_pin("x"), {}).value().at(0), cancel = cancel_saga("round", id, "why");
  CHECK(sagas::to_request(signal, "default", "", {}).entity == started);
  CHECK(sagas::to_request(cancel, "default", "", {}).entity == started);
  CHECK(signal.body == sagas::run::contract::encode(sagas::run::command(sagas::run::receive{"done", "7"})));
  CHECK(cancel.body == sagas::run::contract::encode(sagas::run::command(sagas::run::cancel{"why"})));
}

TEST_CASE("sample data: a command's ID depends on the command and its sender") {
  const auto sample = make_sample<contract>("a", pin{"x"}, "ada");
  CHECK(sample.entity.text() == "default/board/a");
  CHECK(sample.from.principal == "ada");
  CHECK(sample.command_id == make_sample<contract>("a", pin{"x"}, "ada").command_id);
  CHECK(sample.command_id != make_sample<contract>("a", pin{"y"}, "ada").command_id);
  CHECK(sample.command_id != make_sample<contract>("a", pin{"x"}, "bob").command_id);
}

TEST_CASE("lookup: a handler reads the rows of its own tenant") {
  known_facts known;
  known.put("notices", "shop/c/a", encode(state{3}));
  const auto find_as = [&](std::string_view tenant) {
    const auto self = entity_key::trusted(tenant, "board", "b");
    return lookup<state>({start, self, 0, "ada", "", 0, known}, "notices", "c/a");
  };
  CHECK(find_as("shop").value().count == 3);
  CHECK_FALSE(find_as("other"));
}

TEST_CASE("system invariant: a watcher gets the events of its contracts only") {
  const auto watcher = make_system_invariant<pins_differ, contract, sagas::run::contract>("pins", "").begin_system();
  CHECK_FALSE(watcher->on(logged_pin("x", "other")));
  CHECK(watcher->at_end() == "no notice");
  CHECK_FALSE(watcher->on(logged_pin("x")));
  CHECK(watcher->on(logged_pin("x")) == "ada repeats a notice");
  CHECK_FALSE(watcher->at_end());
}

}  // namespace bv::test::board
