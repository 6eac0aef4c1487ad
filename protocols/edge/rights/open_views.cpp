#include "protocols/edge/rights/open_views.hpp"

#include <utility>

#include "protocols/edge/rights/withheld.hpp"

namespace bv::edge {

runtime::view_handler unless_withheld(const schema::aggregate_contract& of, entity_key entity, timestamp now,
                                      runtime::view_handler answer) {
  return [&of, entity = std::move(entity), now, answer = std::move(answer)](result<runtime::entity_view> seen) {
    if (seen && is_state_withheld(of, seen->state, now)) return answer(failure(no_such_entity(entity)));
    answer(std::move(seen));
  };
}

/// It reads on until the page is full: a client takes a short one for the last.
result<std::vector<runtime::logged_event>> open_history(runtime::event_log& log, const schema::aggregate_contract& of,
                                                        const entity_key& entity, std::uint64_t after_version,
                                                        std::size_t count_max) {
  constexpr std::size_t passed_over_max = 10'000;
  std::vector<runtime::logged_event> shown;
  for (std::size_t passed_over = 0; shown.size() < count_max && passed_over < passed_over_max;) {
    BV_ASSIGN(auto read, log.history(entity, after_version, count_max - shown.size()));
    if (read.empty()) break;
    after_version = read.back().version;
    for (auto& one : read)
      if (is_event_withheld(of, one.payload, one.at))
        ++passed_over;
      else
        shown.push_back(std::move(one));
  }
  return shown;
}

}  // namespace bv::edge
