// covers: protocols/identity/domain.cpp protocols/identity/views/directory.cpp protocols/identity/sim/playbook.cpp
#include "protocols/identity/contracts/apikey.hpp"
#include "protocols/identity/contracts/audit.hpp"
#include "protocols/identity/contracts/directory.hpp"
#include "protocols/identity/contracts/person.hpp"
#include "tests/sagas/hand_run_node.hpp"

namespace bv::identity {

bv::domain domain();

TEST_CASE("identity: changes of rights are in the trail and in the directory; others in neither") {
  test::hand_run_node here({domain()});
  for (const std::string who : {"ada", "bob"}) {
    here.tell<person::contract>(who, person::enrol{who + "@example.com"});
    here.tell<apikey::contract>("of-" + who, apikey::create{.owner = who});
  }
  here.tell<person::contract>("ada", person::set_roles{{"staff"}});
  here.tell<person::contract>("ada", person::rename{"Ada"});
  here.tell<apikey::contract>("of-ada", apikey::note_use{});
  CHECK(here.answer<directory::keys_page>(directory::my_keys{}, "bob").items.at(0).id == "of-bob");
  here.tell<apikey::contract>("of-bob", apikey::revoke{});
  here.tell<person::contract>("bob", person::erase{});
  CHECK(here.look<audit::contract>("trail").count == 7);
  CHECK(here.answer<directory::keys_page>(directory::my_keys{}, "bob").items.empty());
  CHECK(here.answer<directory::keys_page>(directory::list_keys{}).items.size() == 1);
  CHECK(here.answer<directory::people_page>(directory::list_people{}).items ==
        std::vector<directory::person_row>{{"ada", "ada@example.com", {"staff"}, false}});
}

}  // namespace bv::identity
