// The guard's checks for `$forMembers` types, and its handling of `$signal` commands.
#include <algorithm>
#include <utility>

#include "protocols/edge/door/guard_parts.hpp"
#include "protocols/edge/door/owners.hpp"
#include "protocols/edge/live/signal_exchange.hpp"
#include "protocols/edge/members/member_index.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::edge {
namespace {

/// It does not tell whether the entity exists.
error not_a_member(const caller& who, const entity_key& entity) {
  const auto message = who.principal() + " is not a member of " + std::string(entity.type_and_id());
  if (who.is().shown != proof::nothing) return {error_kind::forbidden, "not_a_member", message};
  return {error_kind::unauthenticated, "login_required", "send a bearer token or API key, or log in: " + message};
}

bool adds_or_removes_member(const schema::aggregate_contract& contract, const runtime::receipt& receipt) {
  return std::ranges::any_of(receipt.events, [&](std::uint16_t ordinal) {
    const auto* const event = contract.find_event(ordinal);
    return event && std::ranges::any_of(event->payload->fields(),
                                        [](const schema::field& field) { return field.joins || field.leaves; });
  });
}

}  // namespace

result<storage::event_offset> guard::parts::check_membership(const caller& who, const element& what,
                                                             const entity_key& entity) const {
  if (!members) return failure(not_a_member(who, entity));
  BV_ASSIGN(const auto status, members->find(entity, who.principal()));
  if (status.member || (status.for_anyone && !what.changes())) return status.offset;
  return failure(not_a_member(who, entity));
}

/// A policy's ruling can depend on the state, so a non-member does not get it. The membership is looked up after the
/// state was read and the node has caught up: it is then at least as new as the state.
void guard::parts::judge_member(const policy::question& asked, const runtime::entity_view& seen, explanation ruling,
                                std::function<void(explanation)> answer) {
  const auto decide = [self = shared_from_this(), who = asked.who, what = asked.what, entity = *asked.entity, ruling,
                       answer](const result<void>& current) {
    constexpr int attempts_max = 64;
    if (!current) return answer(explanation{failure(current.error())});
    self->decide_membership(who, what, entity, ruling, attempts_max, answer);
  };
  const auto as_member = [self = shared_from_this(), stale = seen.stale.has_value(), decide] {
    stale ? decide({}) : self->behind.when_current({}, decide);
  };
  if (seen.version == 0 || asked.what.of->owner_fields().empty()) return as_member();
  belongs_to(behind, contracts, *asked.entity, seen.state, asked.who, with,
             [as_member, ruling = std::move(ruling), answer = std::move(answer)](const result<bool>& owns) {
               if (!owns) return answer({failure(owns.error())});
               *owns ? answer(ruling) : as_member();
             });
}

/// Catching up takes a round trip, as does fetching the changes.
void guard::parts::decide_membership(const caller& who, const element& what, const entity_key& entity,
                                     const explanation& ruling, int attempts_left,
                                     const std::function<void(explanation)>& answer) {
  const auto offset = runtime::without_waiting([&] { return check_membership(who, what, entity); });
  if (offset) return answer({ruling.said, ruling.rule, ruling.rule_id, *offset});
  if (!runtime::is_pending(offset.error()) || attempts_left == 1) return answer({failure(offset.error())});
  behind.when_current({}, [=, self = shared_from_this()](const result<void>& current) {
    if (!current) return answer({failure(current.error())});
    self->decide_membership(who, what, entity, ruling, attempts_left - 1, answer);
  });
}

void guard::parts::confirm(const caller& who, const element& what, const entity_key& entity, std::optional<bytes> input,
                           std::function<void(result<void>)> answer) {
  const auto said = weigh(rules().get(), {who, what, &entity, input}).said;
  if (!said) return answer(failure(said.error()));
  const bool by_membership = *said == verdict::if_his_own && what.needs_membership();
  const auto is_member = [&] { return check_membership(who, what, entity).has_value(); };
  if (*said == verdict::granted || (by_membership && runtime::without_waiting(is_member))) return answer({});
  // This node may not have the joining event yet, or the state decides.
  view_judged(who, what, std::move(input), {.entity = entity},
              [entity, by_owner = *said == verdict::if_his_own && !by_membership,
               answer = std::move(answer)](const result<runtime::entity_view>& seen) {
                if (!seen) return answer(failure(seen.error()));
                seen->version == 0 && by_owner ? answer(failure(no_such_entity(entity))) : answer({});
              });
}

/// An entity's version counts its events, so only a caller that can read the entity gets it or can test for it.
void guard::parts::send_hiding_version(const caller& who, runtime::command_request request, admission let_in,
                                       runtime::receipt_handler answer) {
  const auto read = element::state_of(*let_in.what.of);
  const auto entity = request.entity;
  const runtime::receipt_handler hide = [self = shared_from_this(), who, read, entity,
                                         answer](result<runtime::receipt> outcome) {
    const bool mismatch = !outcome && outcome.error().code == "version_mismatch";
    if (!mismatch && (!outcome || adds_or_removes_member(*read.of, *outcome))) return answer(std::move(outcome));
    self->confirm(who, read, entity, {}, [answer, outcome = std::move(outcome)](const result<void>& readable) mutable {
      if (!readable && outcome) outcome->version = 0;
      if (!readable && !outcome) outcome.error().message = "the entity does not have the expected version";
      answer(std::move(outcome));
    });
  };
  if (!request.expected_version) return send(who, std::move(request), std::move(let_in), hide);
  confirm(who, read, entity, {},
          [self = shared_from_this(), who, request = std::move(request), let_in = std::move(let_in), hide,
           answer = std::move(answer)](const result<void>& readable) mutable {
            // To a non-member, every entity looks as if it did not exist. The handler decides whether it can be created.
            const bool creates = request.expected_version == 0U && !readable && readable.error().code == "not_a_member";
            if (creates) request.expected_version.reset();
            readable || creates ? self->send(who, request, let_in, hide) : answer(failure(readable.error()));
          });
}

void guard::parts::send_signal(const caller& who, const element& what, const runtime::command_request& request,
                               runtime::receipt_handler answer) {
  const auto message = validate_signal(*what.of, *what.command, request.command);
  if (!message) return answer(failure(message.error()));
  confirm(who, what, request.entity, *message,
          [exchange = signals, sender = who.principal(), command = what.command, entity = request.entity,
           message = *message, answer = std::move(answer)](result<void> sent) {
            if (sent && exchange) sent = exchange->send_signal(entity, *command, sender, message);
            sent ? answer(runtime::receipt{}) : answer(failure(sent.error()));
          });
}

void guard::confirm(const caller& who, const element& what, const entity_key& entity,
                    std::function<void(result<void>)> answer) const {
  parts_->confirm(who, what, entity, {}, std::move(answer));
}

void guard::allow_stream(const caller& who, const element& what, const entity_key& entity,
                         std::function<void(result<std::optional<storage::event_offset>>)> answer) const {
  using member_offset = std::optional<storage::event_offset>;
  if (!what.needs_membership())
    return allow(who, what, entity, [answer = std::move(answer)](const result<void>& allowed) {
      answer(allowed.map([] { return member_offset(); }));
    });
  if (const auto said = parts_->let_in({who, what, &entity}); !said) return answer(failure(said.error()));
  if (!parts_->take_place(who, what, entity, answer)) return;
  explain(who, what, entity, {}, [answer = std::move(answer)](const explanation& told) {
    answer(told.said.map([&] { return told.member_at; }));
  });
}

}  // namespace bv::edge
