#include "protocols/edge/live/signal_table.hpp"

#include <doctest/doctest.h>

namespace bv::edge {
namespace {

std::string signals_at(const signal_table& table, const entity_key& entity, std::int64_t now_ns) {
  std::string text;
  for (const auto& signal : table.active(entity, "wave", timestamp{now_ns}))
    text += signal.principal + ':' + signal.command + ' ';
  return text;
}

}  // namespace

TEST_CASE("signal table: it has the last signal of each sender until that expires") {
  const auto tea = entity_key::trusted("default", "club", "tea");
  signal_table table;
  table.put(tea, "wave", {"bob", timestamp{5}, "left"}, {});
  table.put(tea, "wave", {"ada", timestamp{5}, "left"}, {});
  table.put(tea, "wave", {"bob", timestamp{9}, "right"}, timestamp{4});
  table.put(tea, "waves", {"cy", timestamp{9}, "left"}, timestamp{4});
  table.put(entity_key::trusted("default", "club", "tea2"), "wave", {"cy", timestamp{9}, "left"}, timestamp{4});
  CHECK(signals_at(table, tea, 4) == "ada:left bob:right ");
  table.put(tea, "nod", {"cy", timestamp{9}, ""}, timestamp{5});
  CHECK(signals_at(table, tea, 5) == "bob:right ");
  CHECK(signals_at(table, tea, 9).empty());
}

TEST_CASE("signal table: when it is full, the signal that expires first is dropped") {
  const auto tea = entity_key::trusted("default", "club", "tea");
  signal_table table(2);
  table.put(tea, "wave", {"ada", timestamp{9}, ""}, {});
  table.put(tea, "wave", {"bob", timestamp{5}, ""}, {});
  table.put(tea, "wave", {"cy", timestamp{7}, ""}, {});
  CHECK(signals_at(table, tea, 0) == "ada: cy: ");
}

}  // namespace bv::edge
