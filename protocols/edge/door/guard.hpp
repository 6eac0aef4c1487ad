#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols/edge/contract_book.hpp"
#include "protocols/edge/door/credentials.hpp"
#include "protocols/edge/redaction/redactor.hpp"
#include "protocols/edge/rights/authorize.hpp"
#include "protocols/edge/shares/shares.hpp"
#include "runtime/limits.hpp"

namespace bv::runtime {
class tracer;
}

namespace bv::edge {

class member_index;
class signal_exchange;

struct guard_options {
  std::vector<std::string> operators = {};  ///< the principals that run the platform
  /// Without it nobody waits for what a saga is still to make, and no token may expire.
  time_source now = machine_time;
  std::uint16_t shard_count = 1;
  std::size_t in_flight_per_shard_max = runtime::limits{}.in_flight_per_shard_max;
  shares each = {};
  checks with = {};
  std::shared_ptr<const member_index> members = {};  ///< null: nobody is a member of anything
  std::shared_ptr<signal_exchange> signals = {};     ///< null: signals are checked, then dropped
  runtime::tracer* tracer = nullptr;  ///< the node's; null: nothing is recorded, and trace IDs repeat in every process
  placement_keys placement = placement_keys::accepted;
  std::function<std::string(const entity_key&)> leader_of = {};  ///< as runtime::node::leader_of()
};

/// Whether somebody may do something, and why.
struct explanation {
  result<void> said;
  std::string rule;  ///< FILE:LINE of the policy that has decided; empty: the contracts have
  std::string rule_id = {};
  /// Set if the permission rests on `$joins` or `$forAnyone`: the offset in the entity's shard at which it held.
  std::optional<storage::event_offset> member_at = {};
};

/// A command's receipt, and what has come of the saga that it has started.
struct ending {
  runtime::receipt told;
  const schema::aggregate_contract* of =
      nullptr;  ///< what the receipt's location shows; null: there is only the receipt
  runtime::entity_view made = {};
};

/// The door's way to entities: who may send a command or see a state, and how many at a time. It has no thread, so a
/// simulated world has one too. Sagas, timers and the node's own work stand behind it.
///
/// Threads: any. A handler is called exactly once, on any thread, possibly before the call returns; it must not block.
/// Errors of all calls: those of weigh(); `token_expired`, `rate_limited`, `unknown_type`, `overloaded`,
/// `not_a_member`.
class guard {
 public:
  /// `behind` must outlive it, and the answers that it owes.
  guard(runtime::gateway& behind, std::vector<const schema::aggregate_contract*> contracts, guard_options how = {});

  [[nodiscard]] const credentials& callers() const;
  [[nodiscard]] const contract_book& contracts() const;
  /// The name of the node to which a client had best send its next request for the entity. Empty if there is no hint.
  [[nodiscard]] std::string leader_of(const entity_key& entity) const;
  /// Protocols start the span of each request with it.
  [[nodiscard]] runtime::tracer& tracing() const;

  /// Of `request.from` only trace and correlation count. The receipt says where that can be read which the command has
  /// made, and is told when it can be, if a saga makes it. Errors also: `malformed_message`, `unknown_member`; `bad_id`,
  /// `id_taken`: an id that the client has brought.
  void ask(const caller& who, runtime::command_request request, runtime::receipt_handler answer) const;
  /// As ask(). If the contract names a saga that the command starts, the answer waits for its end, `at_most` so long, and
  /// then has what the location shows, if he may see that. He waits in a place of his share, or not at all.
  void ask_and_wait(const caller& who, runtime::command_request request, duration at_most,
                    std::function<void(result<ending>)> answer) const;
  void view(const caller& who, runtime::view_request request, runtime::view_handler answer) const;

  /// weigh(), while his token lasts: a look, which is neither counted nor audited.
  [[nodiscard]] result<verdict> allows(const caller& who, const element& what, const entity_key* entity,
                                       std::optional<bytes_view> input = {}) const;
  /// A request that is about no entity. `input`: the parameters of a query.
  [[nodiscard]] result<void> allow(const caller& who, const element& what, std::optional<bytes_view> input = {}) const;
  /// One that is: it finds out whose the entity is. If that has to be, and there is none yet: `not_found`.
  void allow(const caller& who, const element& what, const entity_key& entity,
             std::function<void(result<void>)> answer) const;
  /// As allow(), for a stream that must end with the permission. The result is explanation::member_at.
  void allow_stream(const caller& who, const element& what, const entity_key& entity,
                    std::function<void(result<std::optional<storage::event_offset>>)> answer) const;
  /// As allow(), but not counted or audited. A membership in this node's log suffices, and is confirmed at once.
  void confirm(const caller& who, const element& what, const entity_key& entity,
               std::function<void(result<void>)> answer) const;
  /// For requests that are made of several looks: counts one, and audits how it has ended.
  [[nodiscard]] result<void> count(const caller& who, bool command) const;
  void audit(const caller& who, const element& what, const entity_key* entity, const error* refused) const;
  /// How it would end. Nothing is done, counted or audited.
  void explain(const caller& who, const element& what, std::optional<entity_key> entity, std::optional<bytes> input,
               std::function<void(explanation)> answer) const;
  /// What ask() does before it looks at the entity, for a command that is not to be sent: counts, weighs and vets it, and
  /// says in `request` whose it is. judge() has the last word.
  [[nodiscard]] result<element> prepare(const caller& who, runtime::command_request& request) const;
  /// As explain(), of an entity that is as `seen` says. `input` is needed during the call only.
  void judge(const caller& who, const element& what, const entity_key& entity, std::optional<bytes_view> input,
             const runtime::entity_view& seen, std::function<void(result<void>)> answer) const;
  /// Whether the caller may read the entity's state and all its events. It decides without the state, so a permission
  /// that depends on the state does not suffice.
  [[nodiscard]] result<void> check_full_read(const caller& who, const entity_key& entity) const;
  /// The restricted fields that the caller gets. view() applies this itself.
  [[nodiscard]] visibility visibility_of(const caller& who) const;
  /// Null if there are no limits.
  [[nodiscard]] const throttle* limits() const;

 private:
  friend class run_access;
  struct parts;
  std::shared_ptr<parts> parts_;
};

}  // namespace bv::edge
