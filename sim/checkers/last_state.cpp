// What a node shows at the end is what its log says: no snapshot, no recovery and no long life in memory has bent it.

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "sim/checkers/domain_book.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"
#include "sim/checkers/saga_book.hpp"
#include "sim/observe/retained_types.hpp"

namespace bv::sim {
namespace {

class last_state_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "last_state_is_the_log";

  explicit last_state_checker(const plan& of) : judge(invariant_name), plan_(of) {}

  void at_end(const observations& all, std::vector<violation>& found) override {
    books told(plan_);
    std::map<node_entity, std::uint64_t> versions;
    std::map<node_entity, std::map<timestamp, std::uint64_t>> committed;
    for (const auto& record : all.records) {
      if (plan_.where.has_regions() && record.entity.type() == "cluster") continue;  // the runner does not read it
      versions[entity_of(record)] = record.version;
      committed[entity_of(record)][record.committed_at] = record.version;
      if (!told.take(record)) report(found, all.now, place_of(record) + ": an event can't be read");
    }
    std::set<std::uint16_t> shown_by;
    for (const auto& shown : all.states) {
      shown_by.insert(shown.node);
      const auto place = node_name(shown.node) + " " + std::string(shown.entity.type_and_id());
      const auto known = versions.extract({shown.node, shown.entity.text()});
      const auto version = known.empty() ? 0 : known.mapped();
      if (shown.version == 0 && version > 0 &&
          may_have_expired(told, shown, committed[{shown.node, shown.entity.text()}]))
        continue;
      // A cluster goes on writing about itself while it is looked at.
      if (shown.version < version &&
          shown.version >= version_at(committed[{shown.node, shown.entity.text()}], shown.asked_at))
        continue;
      if (shown.version != version)
        report(found, all.now,
               place + " shows version " + std::to_string(shown.version) + ", its last record has " +
                   std::to_string(version));
      else if (const auto wrong = wrong_with(told, shown); !wrong.empty())
        report(found, all.now, place + " shows " + wrong + " at version " + std::to_string(version));
    }
    if (all.states.empty()) return;
    // A timer can create an entity, such as a scheduled run, after the reading has begun.
    const auto first_read = std::ranges::min_element(all.states, {}, &observations::last_state::asked_at)->asked_at;
    for (const auto& [entity, version] : versions)
      if (version_at(committed[entity], first_read) > 0 && shown_by.contains(entity.first))
        report(found, all.now, node_name(entity.first) + " shows no state for " + entity.second);
  }

 private:
  static std::uint64_t version_at(const std::map<timestamp, std::uint64_t>& committed, timestamp when) {
    const auto after = committed.upper_bound(when);
    return after == committed.begin() ? 0 : std::prev(after)->second;
  }
  [[nodiscard]] bool may_have_expired(const books& told, const observations::last_state& shown,
                                      const std::map<timestamp, std::uint64_t>& committed) const {
    if (shown.entity.type() != storage::expiring_type || !expires_runs(plan_)) return false;
    const auto& runs = told.sagas().of(system_of(shown.node, shown.entity));
    const auto run = runs.find(shown.entity.id());
    if (run != runs.end() && !run->second.now.over() && run->second.now.status != sagas::run::status::unstarted)
      return false;
    // A record is stamped before it is committed, and by a clock that may be skewed.
    const auto ended =
        std::ranges::find(committed, committed.rbegin()->second, [](const auto& at) { return at.second; });
    return shown.asked_at - ended->first >= plan_.ends.keep / 2;
  }
  static std::string wrong_with(const books& told, const observations::last_state& shown) {
    if (shown.version == 0) return {};
    for (const auto& book : told.all())
      if (auto wrong = book->wrong_with_shown(shown.node, shown.entity, shown.state); !wrong.empty()) return wrong;
    return {};
  }

  const plan& plan_;
};

}  // namespace

invariant last_state_is_the_log() {
  return {{last_state_checker::invariant_name, "A node's final state equals the result of replaying its log."},
          [](const plan& of) -> std::unique_ptr<checker> { return std::make_unique<last_state_checker>(of); }};
}

}  // namespace bv::sim
