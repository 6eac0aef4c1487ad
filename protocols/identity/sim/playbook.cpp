// What must hold of grants, whatever crashes.
#include "sim/plan/playbook.hpp"

#include <map>

#include "protocols/identity/contracts/grant.hpp"
#include "protocols/identity/sim/mutants.hpp"
#include "protocols/identity_simulation.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::identity {
namespace {

class one_successor final : public sim::judge {
 public:
  static constexpr std::string_view invariant_name = "one_successor";
  one_successor() : judge(invariant_name) {}

  void on_record(const sim::observed_record& record, std::vector<sim::violation>& found) override {
    if (record.entity.type() != "bv_grant") return;
    auto& family = families_[sim::entity_of(record)];
    sim::for_each_event<grant::contract>(record, [&](const grant::event& happened) {
      const auto* const rotation = std::get_if<grant::rotated>(&happened);
      if (family.ended)
        report(found, record.committed_at, sim::place_of(record) + ": the grant is used after it has ended");
      if (rotation && rotation->used.generation != family.next++)
        report(found, record.committed_at,
               sim::place_of(record) + ": refresh token " + std::to_string(rotation->used.generation) +
                   " is rotated out of order");
      family.ended = std::holds_alternative<grant::ended>(happened);
    });
  }

 private:
  struct tokens {
    std::uint32_t next = 0;
    bool ended = false;
  };
  std::map<sim::node_entity, tokens> families_;
};

}  // namespace

std::shared_ptr<const sim::playbook> playbook() {
  sim::playbook all;
  all.invariants = {
      {{one_successor::invariant_name, "Each refresh token has one successor, and none comes after its grant's end."},
       [](const sim::plan&) -> std::unique_ptr<sim::checker> { return std::make_unique<one_successor>(); }}};
  all.mutants = mutants;
  all.scenarios = scenarios();
  return std::make_shared<const sim::playbook>(std::move(all));
}

}  // namespace bv::identity
