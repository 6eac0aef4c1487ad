// What must hold of a model's versions under any fault.

#include <bitvelocity/invariant.hpp>
#include <bitvelocity/simulation/playbook.hpp>
#include <map>

#include "actors/models_simulation.hpp"
#include "actors/shared/models/contracts/model.hpp"
#include "actors/shared/models/sim/mutants.hpp"

namespace bv::models {
namespace {

struct consistent_rollouts {
  std::map<std::uint32_t, std::string> digests;
  std::vector<std::uint32_t> promotions;  ///< that were not rolled back; the last is current
  std::uint32_t shadow = 0;

  invariant_violation on(const model::event& evt) {
    if (const auto* addition = std::get_if<model::version_added>(&evt)) {
      digests.erase(addition->dropped);
      if (digests.emplace(addition->added.number, addition->added.digest).second) return std::nullopt;
      return "two versions have the number " + std::to_string(addition->added.number);
    }
    if (const auto* promotion = std::get_if<model::promoted>(&evt)) {
      promotions.push_back(promotion->number);
      return check_use(promotion->number, promotion->digest);
    }
    if (const auto* rollback = std::get_if<model::rolled_back>(&evt)) {
      if (!promotions.empty()) promotions.pop_back();
      if (promotions.empty() || promotions.back() != rollback->number)
        return "a rollback returns to version " + std::to_string(rollback->number) + ", which was not the previous one";
      return check_use(rollback->number, rollback->digest);
    }
    const auto& change = std::get<model::shadow_changed>(evt);
    shadow = change.number;
    if (shadow == 0) return std::nullopt;
    return check_use(shadow, change.digest);
  }

  [[nodiscard]] invariant_violation check_use(std::uint32_t number, const std::string& hash) const {
    const auto stored = digests.find(number);
    if (stored == digests.end() || stored->second != hash)
      return "version " + std::to_string(number) + " is used, but is not stored with that digest";
    if (!promotions.empty() && promotions.back() == shadow) return "the current version is also the shadow version";
    return std::nullopt;
  }
};

}  // namespace

std::shared_ptr<const sim::playbook> playbook() {
  auto book = sim::playbook_with({make_invariant<model::contract, consistent_rollouts>(
      "model_rollouts_are_consistent",
      "A model uses only stored versions, and each rollback undoes exactly one promotion.")});
  book->mutants = mutants;
  book->scenarios = scenarios();
  book->workloads.push_back({1, R"(
[[crowd]]
type = "bv_model"
users = { min = 2, max = 4 }
entities = [1, 2, 3]
think = ["0s..50ms", "0s..500ms"]
)"});
  return book;
}

}  // namespace bv::models
