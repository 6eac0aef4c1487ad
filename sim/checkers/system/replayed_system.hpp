#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/entities/aggregate.hpp"
#include "sagas/engine/domain_list.hpp"
#include "sim/checkers/saga_fold.hpp"
#include "sim/observe/observation.hpp"

namespace bv::sim {

/// One entity's events. Its state is computed when it is asked for.
class replayed_entity {
 public:
  explicit replayed_entity(const runtime::aggregate_type& type) : type_(type), state_(type.create()) {}

  void add(const observed_event& event) {
    events_.push_back(event.payload);
    is_deleted_ = type_.contract().deletes(event.ordinal);
  }
  [[nodiscard]] bool is_deleted() const { return is_deleted_; }
  [[nodiscard]] const std::vector<bytes>& events() const { return events_; }
  /// The encoded state after all events. Error: one of them cannot be applied.
  result<bytes> state();

 private:
  const runtime::aggregate_type& type_;
  std::unique_ptr<runtime::entity_state> state_;
  std::vector<bytes> events_;
  std::size_t applied_ = 0;
  bool is_deleted_ = false;
};

struct replayed_run {
  saga_facts facts;
  std::string output = {};       ///< of a workflow, as JSON
  sagas::run::fault fault = {};  ///< why it compensates, or is parked
  std::string parent = {};
  std::string source = {};  ///< the file and line of a workflow's current step
};

/// The entities and saga runs of one tenant, according to the events that it is given.
class replayed_system {
 public:
  using entities_by_id = std::map<std::string, replayed_entity, std::less<>>;

  explicit replayed_system(const domain_list& hosted);

  /// Ignores the types that no domain has.
  void add(const entity_key& entity, const observed_event& event);

  /// Null if no domain has it.
  [[nodiscard]] const runtime::aggregate_type* find_type(std::string_view name) const;
  [[nodiscard]] entities_by_id& entities(const runtime::aggregate_type& type) { return entities_[&type]; }
  /// By ID.
  [[nodiscard]] const std::map<std::string, replayed_run, std::less<>>& runs() const { return runs_; }
  /// Whether the run is running, and neither it nor a run that started it has passed its point of no return.
  [[nodiscard]] bool may_compensate(std::string_view run) const;

 private:
  std::map<std::string_view, const runtime::aggregate_type*> types_;
  std::map<const runtime::aggregate_type*, entities_by_id> entities_;
  std::map<std::string, replayed_run, std::less<>> runs_;
};

}  // namespace bv::sim
