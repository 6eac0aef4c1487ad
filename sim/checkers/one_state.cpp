// What holds for an aggregate of which nothing is known: its state is a function of its events. So
// whoever is shown one version of an entity is shown one state, from memory, read back from a snapshot
// or from the log, on this node or another. It is not so if something takes effect twice or not at all
// on one of these ways, or if the aggregate's own `evolve` lets anything in but the events.

#include <map>
#include <utility>

#include "base/hash.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::sim {
namespace {

class one_state_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "one_state_a_version";

  one_state_checker() : judge(invariant_name) {}

  void at_end(const observations& all, std::vector<violation>& found) override {
    std::map<std::pair<node_entity, std::uint64_t>, shown> known;
    const auto see = [&](std::uint16_t node, const entity_key& entity, std::uint64_t version, const bytes& state,
                         shown what) {
      what.state = hash64(state);
      const auto& first = known.try_emplace({{node, entity.text()}, version}, what).first->second;
      if (first.state != what.state)
        report(found, what.at,
               node_name(node) + " " + std::string(entity.type_and_id()) + " has two states at version " +
                   std::to_string(version) + ": that " + text_of(first) + ", and that " + text_of(what));
    };
    for (const auto& asked : all.history)
      if (const auto* said = std::get_if<operation::seen>(&asked.outcome))
        see(asked.node, asked.entity, said->version, said->state, {.to = &asked.client, .at = asked.returned});
    for (const auto& last : all.states) see(last.node, last.entity, last.version, last.state, {.at = last.asked_at});
  }

 private:
  struct shown {
    std::uint64_t state = 0;          ///< its hash
    const std::string* to = nullptr;  ///< null: whoever looks at everything after a last restart
    timestamp at;
  };
  static std::string text_of(const shown& what) {
    return "shown to " + (what.to == nullptr ? std::string("all clients after the final restart") : *what.to) + " at " +
           to_rfc3339(what.at);
  }
};

}  // namespace

invariant one_state_a_version() {
  return {{one_state_checker::invariant_name, "All readers of the same version of an entity see the same state."},
          [](const plan&) -> std::unique_ptr<checker> { return std::make_unique<one_state_checker>(); }};
}

}  // namespace bv::sim
