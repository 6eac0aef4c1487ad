// Nodes that would read what is stored as different things do not speak with each other.
// covers: base/schema/evolution/stored_meaning.cpp
#include <doctest/doctest.h>

#include "base/schema/cluster/meanings.hpp"
#include "tests/protocols/cluster/nodes.hpp"

namespace cluster_tests {

using namespace bv;
using namespace bv::cluster;

namespace {

/// Of an aggregate `seat` with these events, all without a payload.
bytes meanings_with(const std::vector<std::string>& events) {
  schema::told::meanings all;
  all.aggregates.push_back({.name = "seat", .event = 1, .state = 2});
  all.shapes.push_back({.choice = true, .discriminant = 0, .members = {}});
  for (const auto& name : events) all.shapes.front().members.emplace_back().name = name;
  all.shapes.emplace_back();
  return schema::told::encode(all);
}

link_options reader_of(const std::vector<std::string>& events) {
  auto how = quick();
  how.meanings = meanings_with(events);
  return how;
}

const std::vector<std::string> first_events{"held", "released", "expired"},
    more_events{"held", "released", "expired", "sold"}, renumbered_events{"held", "expired"};

/// Whether both get their link.
bool get_links(test_node& a, test_node& b) {
  a.connect({&b});
  b.connect({&a});
  return a.heard.wait_up(b.id) && b.heard.wait_up(a.id);
}

}  // namespace

TEST_CASE("meanings: nodes of two versions work together if the newer one only knows more") {
  test_node a("a", 1, reader_of(first_events)), b("b", 2, reader_of(more_events));
  CHECK(get_links(a, b));
}

TEST_CASE("meanings: a version that does not tell them is let in") {
  test_node a("a", 1, quick()), b("b", 2, reader_of(more_events));
  CHECK(get_links(a, b));
}

TEST_CASE("meanings: who would misread an event is kept away, and both ends say which") {
  test_node a("a", 1, reader_of(first_events)), b("b", 2, reader_of(renumbered_events));
  a.connect({&b});
  CHECK(
      a.heard.wait_note("contract_changed: node b would misread what node a stores: seat.Event.released "
                        "would be read as expired. Run the same program on both"));
  CHECK(b.heard.wait_note("contract_changed: the peer rejected the link: node b would misread"));
  b.connect({&a});
  CHECK(b.heard.wait_note("to " + a.address() + ": contract_changed"));
  CHECK(a.heard.ups(2) + b.heard.ups(1) == 0);
}

TEST_CASE("meanings: more than a hello of before could hold") {
  auto many = first_events;
  for (int i = 0; i < 5'000; ++i) many.push_back("event" + std::to_string(i));
  auto other = many;
  std::swap(other[4'000], other[4'001]);
  test_node a("a", 1, reader_of(many)), b("b", 2, reader_of(other));
  a.connect({&b});
  CHECK(a.heard.wait_note("seat.Event.event3997 would be read as event3998"));
}

}  // namespace cluster_tests
