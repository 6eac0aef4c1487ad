// Every span of a sampled trace has its parent among the trace's spans, with two exceptions. A saga that has not ended
// has not reported its open spans yet. A crash or a change of leader can lose the spans that were open, so only later
// requests must be complete. Even then, all steps of a run must name the same parent, whichever node ran them.
#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "base/trace_context.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/saga_book.hpp"

namespace bv::sim {
namespace {

using spans_of_trace = std::vector<const observed_span*>;

std::set<std::string> sagas_unfinished_when_traced(const plan& of, const observations& all) {
  books told(of);
  for (const auto& record : all.records)
    if (record.committed_at <= all.traces.collected_at) told.take(record);  // sagas_end reports unreadable events
  std::set<std::string> unfinished;
  for (const auto& [system, sagas] : told.sagas().systems())
    for (const auto& [id, saga] : sagas)
      if (!saga.now.over()) unfinished.insert(id);
  return unfinished;
}

class traces_connected_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "traces_connected";

  explicit traces_connected_checker(const plan& of) : judge(invariant_name), plan_(of) {}

  void at_end(const observations& all, std::vector<violation>& found) override {
    if (all.traces.spans.empty()) return;
    std::map<std::string, spans_of_trace> traces;
    for (const auto& seen : all.traces.spans) traces[seen.trace_id].push_back(&seen);
    const auto unfinished = sagas_unfinished_when_traced(plan_, all);
    const auto interrupted = all.traces.last_interruption;
    const auto is_later_request = [&](const observed_span* seen) {
      return seen->parent_id == 0 && seen->started > interrupted;
    };
    const auto is_of_unfinished_saga = [&](const observed_span* seen) { return unfinished.contains(seen->saga); };
    for (const auto& [id, spans] : traces) {
      check_steps(spans, found);
      const bool undisturbed = interrupted == timestamp{} || std::ranges::any_of(spans, is_later_request);
      if (undisturbed && std::ranges::none_of(spans, is_of_unfinished_saga)) check_parents(spans, found);
    }
  }

 private:
  void check_steps(const spans_of_trace& spans, std::vector<violation>& found) {
    std::map<std::tuple<std::string, std::int64_t>, const observed_span*> first_steps;
    for (const auto* seen : spans) {
      if (!seen->is_step) continue;
      const auto* first = first_steps.try_emplace({seen->saga, seen->iteration}, seen).first->second;
      if (first->parent_id == seen->parent_id) continue;
      return report(found, seen->started,
                    "in trace " + seen->trace_id + ", '" + first->name + "' and '" + seen->name + "' of saga/" +
                        seen->saga + " have different parents");
    }
  }

  void check_parents(const spans_of_trace& spans, std::vector<violation>& found) {
    std::set<std::uint64_t> ids;
    for (const auto* seen : spans) ids.insert(seen->id);
    for (const auto* seen : spans) {
      if (seen->parent_id == 0 || ids.contains(seen->parent_id)) continue;
      return report(found, seen->started,
                    "in trace " + seen->trace_id + ", the parent " + span_id_text(seen->parent_id) + " of '" +
                        seen->name + "' is missing");
    }
  }

  const plan& plan_;
};

}  // namespace

invariant traces_connected() {
  return {{traces_connected_checker::invariant_name,
           "The spans of a sampled trace form one tree, and a saga's steps keep their parent after a failover."},
          [](const plan& of) -> std::unique_ptr<checker> { return std::make_unique<traces_connected_checker>(of); }};
}

}  // namespace bv::sim
