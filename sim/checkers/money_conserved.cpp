// Two sets of books must agree: the processor's, and what the domains say that they have of it. While a saga is between the
// two they may differ; when all is at rest they may differ by no more than what sagas that never ended were about.

#include <cstdlib>

#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"
#include "sim/checkers/saga_book.hpp"

namespace bv::sim {
namespace {

class money_conserved_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "money_conserved";

  explicit money_conserved_checker(const plan& of) : judge(invariant_name), plan_(of) {}

  void at_end(const observations& all, std::vector<violation>& found) override {
    books told(plan_);
    for (const auto& record : all.records)
      if (!told.take(record)) report(found, record.committed_at, place_of(record) + ": an event can't be read");
    std::int64_t kept = 0, unsettled = 0, may_be_held = 0;
    for (const auto& book : told.all()) kept += book->money_kept();
    for (const auto& [_, minor] : all.rolled_back_sagas) {
      unsettled += minor;
      may_be_held += minor;
    }
    for (const auto& [system, sagas] : told.sagas().systems())
      for (const auto& [id, saga] : sagas) {
        if (saga.now.over() && saga.now.status != sagas::run::status::discarded &&
            !all.rolled_back_sagas.contains({system.first, id}))
          continue;
        for (const auto& book : told.all()) {
          const auto asked = book->money_of(saga.now);
          unsettled += asked.minor;
          if (asked.may_be_held) may_be_held += asked.minor;
        }
      }
    const auto& processor = all.processor;
    if (std::abs(processor.taken - processor.given_back - kept) > unsettled)
      report(found, all.now,
             "the processor captured " + std::to_string(processor.taken) + " and refunded " +
                 std::to_string(processor.given_back) + ", but the books show " + std::to_string(kept) +
                 but_for(unsettled));
    if (processor.held < 0 || processor.held > may_be_held)
      report(found, all.now,
             "the processor holds " + std::to_string(processor.held) + " for sagas that have ended" +
                 but_for(may_be_held));
  }

 private:
  static std::string but_for(std::int64_t unsettled) {
    return unsettled == 0 ? std::string() : "; sagas that have not ended explain " + std::to_string(unsettled);
  }

  const plan& plan_;
};

}  // namespace

invariant money_conserved() {
  return {{money_conserved_checker::invariant_name,
           "The processor's captures and refunds match the books of the domains; nothing is paid twice."},
          [](const plan& of) -> std::unique_ptr<checker> { return std::make_unique<money_conserved_checker>(of); }};
}

}  // namespace bv::sim
