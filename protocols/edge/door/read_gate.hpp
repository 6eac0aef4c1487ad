#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "protocols/edge/door/guard.hpp"

namespace bv::edge {

/// The entities that a caller must be able to read to get a response. A request is checked before it reads, and again
/// afterwards: otherwise it could return data that was written just after the caller's removal.
class read_gate {
 public:
  /// For the entities that a query's `$forMembers` parameters refer to. Errors: as entity_key::make, `unknown_type`.
  static result<read_gate> of_query(const guard& entities, const caller& who, const schema::query_contract& query,
                                    bytes_view parameters);
  /// For one entity; it checks nothing unless the type is `$forMembers`.
  read_gate(guard entities, caller who, const element& what, const entity_key& entity);

  /// As guard::confirm() for each entity, and audited.
  void check(std::function<void(result<void>)> answer) const { check_from(0, true, std::move(answer)); }

  /// A handler that passes its result on only if the caller can still read the entities.
  template <class T>
  [[nodiscard]] std::function<void(result<T>)> before(std::function<void(result<T>)> answer) const {
    if (needed_.empty()) return answer;
    return [gate = *this, answer = std::move(answer)](result<T> outcome) {
      if (!outcome && outcome.error().code == "not_a_member") return answer(std::move(outcome));
      gate.check_from(0, false, [answer, outcome = std::move(outcome)](const result<void>& allowed) mutable {
        allowed ? answer(std::move(outcome)) : answer(failure(allowed.error()));
      });
    };
  }

 private:
  read_gate(guard entities, caller who) : entities_(std::move(entities)), who_(std::move(who)) {}
  void check_from(std::size_t index, bool audits_success, std::function<void(result<void>)> answer) const;

  guard entities_;
  caller who_;
  std::vector<std::pair<element, entity_key>> needed_;
};

}  // namespace bv::edge
