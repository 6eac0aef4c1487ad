#include "sim/checkers/domain_book.hpp"

#include "sagas/engine/apps/app_choice.hpp"
#include "sim/checkers/saga_book.hpp"
#include "sim/plan/playbook.hpp"

namespace bv::sim {

books::books(const plan& of) {
  auto sagas = std::make_unique<saga_book>();
  sagas_ = sagas.get();
  all_.push_back(std::move(sagas));
  if (!of.hosted) return;
  for (const auto& owner : *of.hosted) {
    if (!owner.playbook || owner.playbook->open_book == nullptr) continue;
    all_.push_back(owner.playbook->open_book());
    owners_.push_back(&owner);
  }
}

books::~books() = default;

bool books::take(const observed_record& record) {
  bool readable = true;
  for (std::size_t i = 0; i < all_.size(); ++i)
    if (!owners_[i] || !is_hidden_from(*owners_[i], record.entity.type())) readable = all_[i]->take(record) && readable;
  return readable;
}

}  // namespace bv::sim
