// Starts and signals from users, and requests from anybody. The run may not have started yet, so only the saga can check
// a user. The guard replaces `receive` and `startRun` by commands that ask for this check. A leader of an earlier
// release, which trusts the original commands, does not know these and rejects them.
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/schema/sagas/saga.hpp"
#include "protocols/edge/door/guard_parts.hpp"
#include "protocols/edge/receipts/request_ids.hpp"

namespace bv::edge {
namespace {

result<bytes> replacement_command(const caller& who, const element& what, const runtime::command_request& request,
                                  std::vector<std::string> guests) {
  namespace run = sagas::run;
  run::command sent;
  BV_TRY(run::contract::decode(request.command, sent));
  BV_TRY(run::contract::validate(sent));
  if (auto* const start = std::get_if<run::start_run>(&sent))
    return run::contract::encode(run::command(run::start_from_user{std::move(*start), std::move(guests)}));
  auto& signal = std::get<run::receive>(sent);
  if (!asks_for_response(what, request.command_id))
    return run::contract::encode(run::command(run::receive_from_user{std::move(signal), std::move(guests)}));
  return run::contract::encode(run::command(run::request{.signal = std::move(signal),
                                                         .id = saga_request_id(who, request.command_id),
                                                         .from_user = is_checked_by_saga(who, what),
                                                         .guests = std::move(guests)}));
}

}  // namespace

void guard::parts::send_to_run(const caller& who, const runtime::command_request& request, const admission& let_in,
                               const runtime::receipt_handler& answer) {
  const bool from_user = is_checked_by_saga(who, let_in.what);
  // The runtime compares versions before the saga checks the sender, and its rejection names the current version.
  if (from_user && request.expected_version)
    return answer(failure(error_kind::forbidden, "forbidden",
                          "only operators can send '" + let_in.what.command->name + "' with a condition"));
  const auto send_with = [self = shared_from_this(), who, what = let_in.what, request,
                          answer](const result<std::vector<std::string>>& guests) {
    auto command = guests.and_then([&](const auto& names) { return replacement_command(who, what, request, names); });
    if (!command) return answer(failure(command.error()));
    auto replaced = request;
    replaced.command = *std::move(command);
    replaced.value = {};
    self->behind.ask(std::move(replaced), [answer](result<runtime::receipt> outcome) {
      if (outcome || outcome.error().code != "unknown_member") return answer(std::move(outcome));
      answer(failure(error_kind::unavailable, "cluster_upgrading",
                     "until every node is upgraded, only operators can start runs and send signals, and signals have "
                     "no responses; nothing was done"));
    });
  };
  const auto find_guests = [self = shared_from_this(), who, from_user, send_with] {
    from_user && self->with.joined_guests ? self->with.joined_guests(who, send_with)
                                          : send_with(std::vector<std::string>{});
  };
  if (let_in.said == verdict::granted) return find_guests();
  view_judged(who, let_in.what, request.command, {.entity = request.entity, .deadline = request.deadline},
              [find_guests, answer](const result<runtime::entity_view>& seen) {
                seen ? find_guests() : answer(failure(seen.error()));
              });
}

}  // namespace bv::edge
