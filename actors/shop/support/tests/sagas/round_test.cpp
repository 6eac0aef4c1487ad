// covers: actors/shop/support/domain.cpp actors/shop/support/sagas/agents.cpp actors/shop/support/sagas/letters.cpp actors/shop/support/views/*.cpp actors/shop/support/sim/playbook.cpp
#include "actors/shop/storefront/contracts/bv_storefront.hpp"
#include "actors/shop/support/contracts/bv_support_view.hpp"
#include "actors/shop/support/contracts/support_requester.hpp"
#include "actors/shop/support/contracts/support_team.hpp"
#include "actors/shop/tests/shop_notifications.hpp"
#include "protocols/identity/contracts/person.hpp"
#include "protocols/notifications/domain/contracts/letter.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv {
namespace identity {
bv::domain domain();
}
namespace notifications {
bv::domain domain();
}
namespace storefront {
bv::domain domain();
}

namespace support {
bv::domain domain();

namespace {

using namespace std::chrono_literals;
using namespace bv_support_view;
using ids = std::vector<std::string>;
using run_status = sagas::run::status;
namespace letter = notifications::letter;

struct support_node : test::hand_run_node {
  support_node() : hand_run_node({identity::domain(), storefront::domain(), test::shop_notifications(), domain()}) {}

  void settle() {
    for (int turn = 0; turn < 5; ++turn) advance(100ms);
  }
  void open(const std::string& id, const std::string& customer = "ada", std::optional<std::string> email = {}) {
    tell<requester::contract>(customer, requester::open_case{id, "Late", "Where is it?", {}, std::move(email), "de"});
    settle();
  }
  void send(const std::string& id, const support_case::command& cmd, const std::string& sender) {
    tell<support_case::contract>(id, cmd, sender);
    settle();
  }
  void become_available(const std::string& agent) {
    tell<team::contract>("main", team::set_availability{agent, true}, agent);
    settle();
  }
  std::string agent_of(const std::string& id) { return look<support_case::contract>(id).agent; }
  run_status status_of(const std::string& round) {
    return look<sagas::run::contract>("bv-support-round-" + round).status;
  }
  template <class Query = list_bv_cases>
  ids listed(const Query& query, const std::string& caller = "mia") {
    ids found;
    for (const auto& row : answer<bv_case_page>(query, caller).items) found.push_back(row.id);
    return found;
  }
};

TEST_CASE("support round: cases are spread over the available agents, and an answer completes the saga") {
  support_node node;
  node.open("c1");
  CHECK(node.listed({case_list::queue}) == ids{"c1"});
  node.become_available("mia");
  node.become_available("sam");
  CHECK(node.agent_of("c1") == "mia");
  node.open("c2");
  node.open("c3");
  CHECK(node.agent_of("c2") == "sam");
  CHECK(node.listed({case_list::mine}) == ids{"c3", "c1"});
  CHECK(node.listed({case_list::queue}).empty());

  node.send("c1", support_case::answer{"Today"}, "mia");
  node.send("c3", support_case::close{}, "ada");
  CHECK(node.status_of("c1.1") == run_status::completed);
  CHECK(node.status_of("c2.1") == run_status::running);
  CHECK(node.status_of("c3.1") == run_status::completed);
  CHECK(node.listed({case_list::open}) == ids{"c1", "c2"});
  CHECK(node.listed({case_list::closed}) == ids{"c3"});
  CHECK(node.answer<bv_agents>(list_bv_agents{}).items ==
        std::vector<bv_agent>{{"mia", "mia", true, 1}, {"sam", "sam", true, 1}});
}

TEST_CASE(
    "support round: a case goes to the named agent or back to the queue, and is escalated at its first deadline") {
  support_node node;
  node.tell<storefront::bv_storefront::contract>("main", storefront::bv_storefront::order_mail{"boss@shop.example"});
  node.become_available("mia");
  node.open("c1");
  node.advance(50min);
  node.send("c1", support_case::hand_over{"", "Not mine"}, "mia");
  CHECK(node.listed({case_list::queue}) == ids{"c1"});
  node.send("c1", support_case::hand_over{"mia", "It is"}, "sam");
  CHECK(node.agent_of("c1") == "mia");

  node.advance(9min);
  CHECK(node.listed({case_list::queue}).empty());
  node.advance(1min);
  node.settle();
  const auto overdue = node.look<support_case::contract>("c1");
  CHECK(overdue.escalated);
  CHECK(overdue.agent.empty());
  CHECK(node.status_of("c1.2") == run_status::completed);
  CHECK(node.status_of("c1.3") == run_status::compensated);
  const auto mail = node.look<letter::contract>("bv_case.c1.16");
  CHECK(mail.email == "boss@shop.example");
  CHECK(mail.topic == notifications::topic::support);
}

TEST_CASE("support round: the queue has escalated cases first, then the longest wait") {
  support_node node;
  node.open("old");
  node.open("new");
  node.tell<team::contract>("main", team::set_deadline{60});
  node.open("overdue");
  CHECK(node.listed({case_list::queue}) == ids{"old", "new", "overdue"});
  node.advance(1min);
  node.settle();
  node.send("overdue", support_case::take{}, "mia");
  CHECK(node.listed({case_list::queue}) == ids{"overdue", "old", "new"});
}

TEST_CASE("support agents: becoming available assigns the ten cases that were queued first, escalated or not") {
  support_node node;
  node.open("overdue");
  node.advance(1h);
  node.settle();
  REQUIRE(node.look<support_case::contract>("overdue").escalated);
  for (int number = 1; number <= 14; ++number) node.open("c" + std::to_string(number), std::to_string(number));
  node.send("c2", support_case::take{}, "kim");
  node.send("c14", support_case::close{}, "14");
  node.open("last");

  node.become_available("mia");
  CHECK(node.listed({case_list::mine}) == ids{"c10", "c9", "c8", "c7", "c6", "c5", "c4", "c3", "c1", "overdue"});
  node.tell<team::contract>("main", team::set_availability{"A new name", true}, "mia");
  node.tell<team::contract>("main", team::set_availability{"sam", false}, "sam");
  node.settle();
  CHECK(node.agent_of("c11").empty());
  node.become_available("sam");
  CHECK(node.listed({case_list::mine}, "sam") == ids{"last", "c13", "c12", "c11"});
}

TEST_CASE("support agents: an agent who misses a deadline or can no longer answer gets no more cases") {
  namespace person = identity::person;
  support_node node;
  node.tell<person::contract>("mia", person::enrol{"mia@shop.example"});
  node.become_available("mia");
  node.become_available("sam");
  node.open("c1");
  node.open("c2");
  node.send("c2", support_case::answer{"Today"}, "sam");
  node.send("c1", support_case::close{}, "ada");
  node.open("c3");
  REQUIRE(node.agent_of("c3") == "mia");

  std::vector<bv_agent> expected{{"mia", "mia", false, 0}, {"sam", "sam", true, 2}};
  SUBCASE("a missed deadline") { node.advance(1h); }
  SUBCASE("suspension") {
    node.send("c3", support_case::close{}, "ada");
    node.tell<person::contract>("mia", person::suspend{}, "");
    expected.erase(expected.begin());
  }
  SUBCASE("loss of the staff role") {
    node.send("c3", support_case::close{}, "ada");
    for (const auto* role : {"admin", "staff"}) node.tell<person::contract>("mia", person::set_roles{{role}}, "");
    node.settle();
    CHECK(node.look<team::contract>("main").agents.size() == 2);
    node.tell<person::contract>("mia", person::set_roles{}, "");
    expected.erase(expected.begin());
  }
  SUBCASE("erasure") {
    node.send("c3", support_case::close{}, "ada");
    node.tell<person::contract>("mia", person::erase{}, "");
    expected.erase(expected.begin());
  }
  node.settle();
  node.open("c4");
  CHECK(node.agent_of("c4") == "sam");
  CHECK(node.answer<bv_agents>(list_bv_agents{}).items == expected);
}

TEST_CASE("support agents: a customer's message queues the case if its agent has left the team") {
  support_node node;
  node.become_available("mia");
  for (const auto* id : {"c1", "c2"}) {
    node.open(id);
    node.send(id, support_case::answer{"Today"}, "mia");
  }
  node.tell<team::contract>("main", team::remove_agent{"mia"}, "mia");
  node.settle();
  node.send("c1", support_case::write_message{"When?"}, "ada");
  CHECK(node.listed({case_list::queue}) == ids{"c1"});

  node.tell<team::contract>("main", team::set_availability{"mia", false}, "mia");
  node.settle();
  node.send("c2", support_case::write_message{"When?"}, "ada");
  CHECK(node.agent_of("c2") == "mia");
}

TEST_CASE("support letters: a case that was opened before its account was known uses the account's address") {
  support_node node;
  node.open("c1");
  node.tell<identity::person::contract>("ada", identity::person::enrol{"ada@shop.example"});
  node.settle();
  node.send("c1", support_case::answer{"Heute"}, "mia");
  CHECK(node.look<letter::contract>("bv_case.c1.7").email == "ada@shop.example");
}

TEST_CASE("support letters: an answer is sent in the case's language, if there is an address") {
  support_node node;
  node.open("c1", "ada", "ada@shop.example");
  node.open("c2");
  for (const auto* id : {"c1", "c2"}) node.send(id, support_case::answer{"Heute"}, "mia");
  const auto mail = node.look<letter::contract>("bv_case.c1.6");
  CHECK(mail.email == "ada@shop.example");
  CHECK(mail.content.language == "de");
  CHECK(mail.content.blocks.at(2).personal.at(0).text == "Heute");
  CHECK(node.look<letter::contract>("bv_case.c2.6").status == letter::status::unwritten);
}

TEST_CASE("support lists: a user sees the cases of their former guests, and no others") {
  support_node node;
  node.tell<identity::person::contract>("person-1", identity::person::enrol{"ada@shop.example"});
  node.open("first", "person-1");
  node.open("second", "guest-1");
  node.open("foreign", "guest-2");
  node.open("third", "person-1");
  node.tell<identity::person::contract>("person-1", identity::person::join_guest{"guest-1"});
  CHECK(node.listed(my_bv_cases{}, "person-1") == ids{"third", "second", "first"});
  CHECK(node.listed(my_bv_cases{2}, "person-1") == ids{"third", "second"});
  CHECK(node.look<support_case::contract>("first").email == "ada@shop.example");
  node.send("second", support_case::write_message{"Still me"}, "person-1");
}

}  // namespace
}  // namespace support
}  // namespace bv
