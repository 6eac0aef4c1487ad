// Signals from the owner of a saga's run. The run may not have started yet, so only the saga can check its sender. The
// guard replaces `receive` by a command that asks for this check. A leader of an earlier release, which trusts every
// `receive`, does not know that command and rejects it.
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "base/schema/sagas/saga.hpp"
#include "protocols/edge/door/guard_parts.hpp"

namespace bv::edge {
namespace {

result<bytes> owner_signal_command(bytes_view command, std::vector<std::string> guests) {
  namespace run = sagas::run;
  run::command sent;
  BV_TRY(run::contract::decode(command, sent));
  BV_TRY(run::contract::validate(sent));
  return run::contract::encode(run::command(run::receive_from_user{std::get<run::receive>(sent), std::move(guests)}));
}

}  // namespace

void guard::parts::send_owner_signal(const caller& who, const runtime::command_request& request,
                                     const admission& let_in, const runtime::receipt_handler& answer) {
  // The runtime compares versions before the saga checks the sender, and its rejection names the current version.
  if (request.expected_version)
    return answer(failure(error_kind::forbidden, "forbidden", "only operators can send 'receive' with a condition"));
  const auto send_with = [self = shared_from_this(), request, answer](const result<std::vector<std::string>>& guests) {
    auto command = guests.and_then([&](const auto& names) { return owner_signal_command(request.command, names); });
    if (!command) return answer(failure(command.error()));
    auto replaced = request;
    replaced.command = *std::move(command);
    self->behind.ask(std::move(replaced), [answer](result<runtime::receipt> outcome) {
      if (outcome || outcome.error().code != "unknown_member") return answer(std::move(outcome));
      answer(failure(error_kind::unavailable, "cluster_upgrading",
                     "only operators can send signals until every node is upgraded; nothing was done"));
    });
  };
  const auto find_guests = [self = shared_from_this(), who, send_with] {
    self->with.joined_guests ? self->with.joined_guests(who, send_with) : send_with(std::vector<std::string>{});
  };
  if (let_in.said == verdict::granted) return find_guests();
  view_judged(who, let_in.what, request.command, {.entity = request.entity, .deadline = request.deadline},
              [find_guests, answer](const result<runtime::entity_view>& seen) {
                seen ? find_guests() : answer(failure(seen.error()));
              });
}

}  // namespace bv::edge
