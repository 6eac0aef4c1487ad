#pragma once

// The implementation of `guard`, shared by guard.cpp, guard_members.cpp, guard_visibility.cpp and the files in
// ../sagas.

#include <deque>
#include <utility>

#include "protocols/edge/door/guard.hpp"
#include "protocols/edge/door/places.hpp"
#include "protocols/edge/door/weigh.hpp"
#include "protocols/edge/policy/owner_scopes.hpp"
#include "protocols/edge/shares/bulkhead.hpp"
#include "runtime/shard_of.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::edge {

struct guard::parts : std::enable_shared_from_this<parts> {
  struct known_command {
    const schema::command_type* type;
    place_template made_at;
    std::vector<const schema::field*> ids = {};  ///< that clients may bring
  };

  struct known_type {
    const schema::aggregate_contract* contract;
    std::vector<known_command> commands = {};  ///< by ordinal
  };

  struct admission {
    element what;
    verdict said;
    place_template::place made_at;
  };

  parts(runtime::gateway& to, std::vector<const schema::aggregate_contract*> all, guard_options how);

  const contract_book contracts;
  const std::function<std::string(const entity_key&)> leader_of;
  const owner_scopes for_owners{contracts};
  const std::unique_ptr<runtime::gateway> sealed;
  runtime::gateway& behind = *sealed;
  const credentials callers;
  const time_source now;
  const checks with;
  const std::shared_ptr<const member_index> members;
  const std::shared_ptr<signal_exchange> signals;
  const runtime::system_clock system_time{};
  runtime::tracer disabled_tracer{system_time};
  runtime::tracer& tracing;
  std::vector<known_type> types;
  std::deque<bulkhead> shards;

  [[nodiscard]] std::shared_ptr<const policy::policies> rules() const {
    return with.policies ? with.policies->get() : nullptr;
  }
  [[nodiscard]] ruling weigh(const policy::policies* by, policy::question asked) const {
    if (by && now) asked.now = now();
    auto made = edge::weigh(by, asked);
    if (!made.said) return made;
    const auto restricted = for_owners.restrict(asked, *made.said);
    return restricted == *made.said ? made : ruling{restricted};
  }
  /// `what` is null for a request that is not one operation.
  [[nodiscard]] result<void> count(const caller& who, bool command, const element* what = nullptr) const;
  void audit(const caller& who, const element& what, const entity_key* entity, const error* refused) const;
  /// Counts it and weighs it; a refusal is audited.
  [[nodiscard]] result<verdict> let_in(const policy::question& asked) const;
  [[nodiscard]] result<admission> admit(const caller& who, const runtime::command_request& request) const;

  /// Vets a command that is let in, and says in it whose it is.
  result<void> sign(const caller& who, const element& what, runtime::command_request& request) const;

  /// The last word, once the state is there. What has no events yet is anybody's, unless it is for members.
  void judge(const policy::question& asked, const runtime::entity_view& seen, std::function<void(explanation)> answer);
  /// Responds with the entity if its state permits the caller.
  void view_judged(const caller& who, const element& what, std::optional<bytes> input, runtime::view_request request,
                   runtime::view_handler answer);
  void ask_judged(const caller& who, runtime::command_request request, admission let_in, unsigned judgements,
                  runtime::receipt_handler answer);
  void ask(runtime::command_request request, place_template::place made_at, runtime::receipt_handler answer);
  void pass(const caller& who, runtime::command_request request, admission let_in, runtime::receipt_handler answer);
  void send(const caller& who, runtime::command_request request, admission let_in, runtime::receipt_handler answer);
  void view(const caller& who, runtime::view_request request, runtime::view_handler answer);

  /// By this node's log. The result is explanation::member_at. Errors: `not_a_member`, and those of member_index.
  [[nodiscard]] result<storage::event_offset> check_membership(const caller& who, const element& what,
                                                               const entity_key& entity) const;
  /// Responds with `ruling` to a member or an owner, and with `not_a_member` to others.
  void judge_member(const policy::question& asked, const runtime::entity_view& seen, explanation ruling,
                    std::function<void(explanation)> answer);
  /// The last step of judge_member(). It is repeated while changes of members are on their way from another node.
  void decide_membership(const caller& who, const element& what, const entity_key& entity, const explanation& ruling,
                         int attempts_left, const std::function<void(explanation)>& answer);
  void confirm(const caller& who, const element& what, const entity_key& entity, std::optional<bytes> input,
               std::function<void(result<void>)> answer);
  void send_hiding_version(const caller& who, runtime::command_request request, admission let_in,
                           runtime::receipt_handler answer);
  void send_signal(const caller& who, const element& what, const runtime::command_request& request,
                   runtime::receipt_handler answer);

  [[nodiscard]] result<void> check_full_read(const caller& who, const entity_key& entity) const;
  [[nodiscard]] result<bool> may_read_source(const caller& who, const message_origin& origin,
                                             std::string_view source) const;
  [[nodiscard]] visibility visibility_of(const caller& who) const;
  /// A handler that redacts the entity's state for the caller, and passes it to `answer`.
  [[nodiscard]] runtime::view_handler redacting(const caller& who, const schema::aggregate_contract& contract,
                                                const entity_key& entity, runtime::view_handler answer) const;

  /// For is_checked_by_saga() and asks_for_response().
  void send_to_run(const caller& who, const runtime::command_request& request, const admission& let_in,
                   const runtime::receipt_handler& answer);

  /// Takes a place in the entity's shard until `answer` is called, and audits how it ends. If there is none, it is called
  /// now, and the result is false.
  template <class T>
  bool take_place(const caller& who, const element& what, const entity_key& entity,
                  std::function<void(result<T>)>& answer) {
    auto& room = shards[runtime::shard_of(entity, shards.size()).value];
    const auto taken = room.take(who);
    if (!taken) {
      answer(failure(taken.error()));
      return false;
    }
    if (with.audit)
      answer = [this, who, what, entity, answer = std::move(answer)](result<T> outcome) {
        audit(who, what, &entity, outcome ? nullptr : &outcome.error());
        answer(std::move(outcome));
      };
    answer = [kept = shared_from_this(), &room, place = *taken, answer = std::move(answer)](result<T> outcome) {
      room.give_back(place);
      answer(std::move(outcome));
    };
    return true;
  }
};

}  // namespace bv::edge
