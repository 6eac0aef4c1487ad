#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sagas/engine/domain_list.hpp"
#include "sim/observe/observation.hpp"

namespace bv::sim {

class saga_book;
struct plan;
struct saga_facts;

/// A timer that fired: from when on it might, and when it did.
struct firing {
  timestamp due, at;
};

/// What a domain's entities are, worked out from the events alone by code of its own: the aggregates' `evolve` is what is
/// to be judged. It is handed every committed record in the order of its shard's log. Whatever a book does not know, it
/// has nothing to say of.
class domain_book {
 public:
  virtual ~domain_book() = default;
  /// False if one of the record's events can't be read.
  virtual bool take(const observed_record& record) = 0;

  /// What is wrong with a state that is shown of an entity after the records that were taken; empty: nothing.
  [[nodiscard]] virtual std::string wrong_with_shown(std::uint16_t, const entity_key&, bytes_view) const { return {}; }

  /// When an entity wants to be woken; 0: it does not.
  [[nodiscard]] virtual timestamp due(std::uint16_t, const entity_key&) const { return {}; }
  /// Calls `look` with every entity that there is: its node, "order/o1", and when it wants to be woken.
  using look_at_due = std::function<void(std::uint16_t node, const std::string& entity, timestamp due)>;
  virtual void each_due(const look_at_due&) const {}
  /// The timers that fire with a record that is about to be taken.
  [[nodiscard]] virtual std::vector<firing> fired(const observed_record&) const { return {}; }
  /// What else is untimely about it, as sentences that go on with ": …".
  [[nodiscard]] virtual std::vector<std::string> untimely(const observed_record&) const { return {}; }

  /// At rest: where entities are not as the ends of the sagas say, and where a saga is missing. Sentences that begin with
  /// the entity.
  struct contradiction {
    std::uint16_t node;
    std::string what;
  };
  [[nodiscard]] virtual std::vector<contradiction> contradictions(const saga_book&) const { return {}; }

  /// Money that the primary service took, less what it gave back, as the domain's entities have it; minor units.
  [[nodiscard]] virtual std::int64_t money_kept() const { return 0; }
  /// What a saga asks the processor to move, and whether the processor may hold it meanwhile.
  struct money_asked {
    std::int64_t minor = 0;
    bool may_be_held = false;
  };
  [[nodiscard]] virtual money_asked money_of(const saga_facts&) const { return {}; }
};

/// The sagas' own book, and those of the domains that a plan hosts.
class books {
 public:
  explicit books(const plan& of);
  ~books();

  bool take(const observed_record& record);
  [[nodiscard]] const saga_book& sagas() const { return *sagas_; }
  [[nodiscard]] const std::vector<std::unique_ptr<domain_book>>& all() const { return all_; }

 private:
  std::vector<std::unique_ptr<domain_book>> all_;
  std::vector<const domain*> owners_{nullptr};  ///< of each; the plan keeps them alive
  const saga_book* sagas_ = nullptr;            ///< the first of them
};

}  // namespace bv::sim
