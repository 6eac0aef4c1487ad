#include "protocols/basp/middleman.hpp"

#include <doctest/doctest.h>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/io/basp_broker.hpp>
#include <caf/io/middleman.hpp>
#include <caf/send.hpp>

namespace basp_tests {

using namespace std::chrono_literals;

TEST_CASE("basp middleman: BASP is destroyed although a message from itself arrives as it stops") {
  caf::weak_actor_ptr weak;
  {
    caf::actor_system_config config;
    config.set("scheduler.max-threads", 1).set("scheduler.policy", caf::atom("sharing"));
    bv::basp::load_middleman(config, 0ms);
    caf::actor_system system(config);
    const auto broker = system.middleman().named_broker<caf::io::basp_broker>(caf::atom("BASP"));
    weak = caf::actor_cast<caf::weak_actor_ptr>(broker);
    // As a heartbeat tick does that is due at that moment.
    broker->attach_functor([&weak] {
      const auto self = caf::actor_cast<caf::actor>(weak.get());
      caf::send_as(self, self, caf::ok_atom::value);
    });
  }
  CHECK(weak.get()->strong_refs.load() == 0);
}

}  // namespace basp_tests
