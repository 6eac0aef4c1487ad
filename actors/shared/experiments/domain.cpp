#include <bitvelocity/domain.hpp>
#include <bitvelocity/toolkit/hosting.hpp>

#include "actors/experiments_aggregates.hpp"
#include "actors/shared/experiments/contracts/bv_experiments.hpp"
#include "actors/shared/experiments/views/read_model.hpp"

namespace bv::experiments {
namespace {

/// While no experiment is running, it drops orders and likes before they are decoded, at the cost of one cached lookup.
class gated_projection final : public runtime::projection, public sagas::linkable<runtime::projection> {
 public:
  using shared = std::shared_ptr<const runtime::projection>;

  explicit gated_projection(shared inner) : inner_(std::move(inner)) {}

  std::string name() const override { return inner_->name(); }
  std::uint32_t revision() const override { return inner_->revision(); }
  std::vector<runtime::event_interest> interests() const override { return inner_->interests(); }

  result<void> apply(const runtime::logged_event& logged, runtime::projection_rows& all) const override {
    if (logged.entity.type() != experiment::contract::reflection().name()) {
      BV_ASSIGN(const auto running, rows(all, logged.entity.tenant()).find<results::running>(running_key));
      if (!running) return {};
    }
    return inner_->apply(logged, all);
  }

  result<shared> link(const std::shared_ptr<const sagas::contract_directory>& contracts,
                      const runtime::note_handler&) const override {
    const auto& unlinked = dynamic_cast<const sagas::linkable<runtime::projection>&>(*inner_);
    // It follows only the feed by name, and a program without the feed needs no warning.
    BV_ASSIGN(auto linked, unlinked.link(contracts, [](const runtime::note&) {}));
    return shared(std::make_shared<const gated_projection>(std::move(linked)));
  }

 private:
  const shared inner_;
};

}  // namespace

bv::domain domain() {
  auto model = read_model();
  model.rules = std::make_shared<const gated_projection>(std::move(model.rules));
  return bv::domain("bv_experiments").aggregate(aggregates()).view(std::move(model));
}

}  // namespace bv::experiments
