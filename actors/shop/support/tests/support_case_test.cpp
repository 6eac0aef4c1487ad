#include "actors/shop/support/contracts/support_case.hpp"

#include <bitvelocity/testing.hpp>

#include "actors/shop/support/views/keys.hpp"
#include "actors/support_aggregates.hpp"

namespace bv::support::support_case {
namespace {

using namespace std::chrono_literals;
using test::start;

const opened first_event{"c1", "ada", "Late", "", "", "", start};
const round_started first_round{"c1", 1, start, start + 1h, "", ""};

/// Ada's case, in the queue.
struct waiting_case : test::scenario<contract> {
  waiting_case() : scenario(make_support_case(), "c1") {
    given({first_event, written{"Where is it?", start}, first_round, queued{}});
  }
  template <class Row>
  void knows(std::string_view key, const Row& row) {
    facts().put(std::string(view_name), join_key({"default", key}), encode(row));
  }
};

TEST_CASE("support case: opening writes the first message and starts a round, once") {
  test::scenario<contract> fixture(make_support_case(), "c1");
  fixture.by("ada").when(write_message{"Hello"}).rejected("case_unknown", error_kind::not_found);
  fixture.when(open{"ada", "Late", "Where is it?"}).then({first_event, written{"Where is it?", start}, first_round});
  fixture.when(open{"bob", "Mine", "Hello"}).without_effect();
  fixture.when(enqueue{1}).then({queued{}}).when(enqueue{1}).without_effect();
}

TEST_CASE("support case: the saga assigns the available agent with the fewest cases") {
  waiting_case fixture;
  fixture.when(assign{1}).rejected("no_agent_available");
  fixture.knows(team_key, team::state{{{"away", "", false}, {"mia", "", true}, {"sam", "", true}}});
  fixture.knows(load_key("mia"), bv_support_view::agent_load{2});
  fixture.knows(load_key("sam"), bv_support_view::agent_load{1});
  SUBCASE("by default") { fixture.when(assign{1}).then({assigned{"sam"}}); }
  SUBCASE("but not the one who returned it") { fixture.when(assign{1, "", "sam"}).then({assigned{"mia"}}); }
  SUBCASE("unless a hand-over names one") { fixture.when(assign{1, "away"}).then({assigned{"away"}}); }
  fixture.when(assign{1}).without_effect();
}

TEST_CASE("support case: one agent has it, and only that agent answers") {
  waiting_case fixture;
  fixture.by("mia").when(answer{"Today"}).then({assigned{"mia"}, answered{"mia", "Today", start}, round_ended{1}});
  fixture.when(take{}).without_effect();
  fixture.when(answer{"By post"}).then({answered{"mia", "By post", start}});
  fixture.by("sam").when(take{}).rejected("case_taken").when(answer{"Never"}).rejected("case_taken");
  fixture.when(escalate{1}).without_effect();
}

TEST_CASE("support case: a message after an answer starts a round with the team's deadline, and keeps the agent") {
  waiting_case fixture;
  fixture.knows(team_key, team::state{{}, 600});
  fixture.by("ada").when(write_message{"Hello?"}).then({written{"Hello?", start}});
  fixture.given({assigned{"mia"}, answered{"mia", "Today", start}, round_ended{1}}).at(start + 5min);
  fixture.when(write_message{"When?"})
      .then({written{"When?", start + 5min}, round_started{"c1", 2, start + 5min, start + 15min}});
  fixture.when(enqueue{2}).without_effect().when(assign{2}).without_effect();
}

TEST_CASE("support case: a hand-over keeps the deadline, and the earlier round's commands have no effect") {
  waiting_case fixture;
  fixture.knows(team_key, team::state{{{"sam", "", false}}});
  fixture.given({assigned{"mia"}}).by("mia").at(start + 50min);
  fixture.when(hand_over{"nobody"}).rejected("agent_unknown", error_kind::not_found);
  fixture.when(hand_over{"sam", "A refund"})
      .then({handed_over{"mia", "sam", "A refund", true}, round_ended{1},
             round_started{"c1", 2, start + 50min, start + 1h, "sam", "mia"}});
  fixture.when(enqueue{1}).without_effect().when(escalate{1}).without_effect();
  fixture.when(enqueue{2}).then({queued{}}).when(assign{1, "mia"}).without_effect();
  CHECK(fixture.now_held().waiting_since == start);
}

TEST_CASE("support case: an escalation returns it to the queue, and lasts until it is answered") {
  waiting_case fixture;
  fixture.given({assigned{"mia"}}).at(start + 1h).when(escalate{1}).then({queued{}, escalated{"mia", start + 1h}});
  CHECK(fixture.now_held().updated_at == start + 1h);
  fixture.when(escalate{1}).without_effect();
  fixture.by("sam").when(take{}).then({assigned{"sam"}});
  CHECK(fixture.now_held().escalated);
  fixture.when(answer{"Sorry"}).then({answered{"sam", "Sorry", start + 1h}});
  CHECK_FALSE(fixture.now_held().escalated);
}

TEST_CASE("support case: an offer assigns it only while it is waiting") {
  waiting_case fixture;
  fixture.when(offer{"mia"}).then({assigned{"mia"}}).when(offer{"sam"}).without_effect();
  fixture.given({closed{start}}).when(offer{"sam"}).without_effect();
}

TEST_CASE("support case: only the customer writes, also after logging in") {
  waiting_case fixture;
  fixture.by("person-1").when(write_message{"Hello"}).rejected("case_not_yours", error_kind::forbidden);
  fixture.knows(guest_key("person-1", "ada"), bv_support_view::former_guest{"ada"});
  fixture.when(write_message{"Hello"}).then({written{"Hello", start}});
}

TEST_CASE("support case: a closed case takes no messages, and can be reopened 20 times") {
  waiting_case fixture;
  fixture.by("ada").when(close{}).then({closed{start}, round_ended{1}}).when(close{}).without_effect();
  fixture.when(write_message{"Hello"}).rejected("case_closed").when(answer{"Hello"}).rejected("case_closed");
  fixture.when(hand_over{}).rejected("case_closed");
  for (std::uint32_t round = 2; round <= 21; ++round) {
    fixture.when(reopen{}).then({reopened{start}, round_started{"c1", round, start, start + 1h}});
    fixture.when(reopen{}).without_effect().when(close{});
  }
  fixture.when(reopen{}).rejected("case_full");
}

TEST_CASE("support case: the customer can write 500 messages, and the state does not grow with them") {
  waiting_case fixture;
  const auto size_bytes = encode(fixture.now_held()).size();
  fixture.given(std::vector<event>(498, written{"More", start}));
  fixture.by("ada")
      .when(write_message{"Last"})
      .then({written{"Last", start}})
      .when(write_message{"More"})
      .rejected("case_full");
  CHECK(encode(fixture.now_held()).size() == size_bytes);
}

}  // namespace
}  // namespace bv::support::support_case
