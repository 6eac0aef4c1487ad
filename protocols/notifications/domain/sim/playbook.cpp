#include "sim/plan/playbook.hpp"

#include "protocols/notifications_simulation.hpp"

namespace bv::notifications {

std::shared_ptr<const sim::playbook> playbook() {
  sim::playbook all;
  all.scenarios = scenarios();
  return std::make_shared<const sim::playbook>(std::move(all));
}

}  // namespace bv::notifications
