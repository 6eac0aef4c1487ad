#include "runtime/replicas/request_forwarder.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/backoff.hpp"
#include "base/mutation.hpp"
#include "runtime/refusal.hpp"
#include "runtime/tracing/command_spans.hpp"

namespace bv::runtime {
namespace {

error link_lost() {
  return {error_kind::timeout,
          "link_lost",
          "the connection to the shard leader was lost and the outcome is unknown; retry with a command id",
          {},
          100};
}

error late() {
  return {error_kind::timeout, "deadline_passed",
          "no response before the deadline; it is safe to retry a read, or a command with the same command id"};
}

std::uint32_t remaining_ms(timestamp deadline, timestamp now) {
  const auto left = (deadline - now).count() / 1'000'000;
  return static_cast<std::uint32_t>(std::clamp<std::int64_t>(left, 0, std::numeric_limits<std::uint32_t>::max()));
}

/// Nothing was done, and another node, or this one a little later, may do it. A remote handler may be away for long: who
/// waited for it here would take the room of others. A fence applies to the whole region, and a command that waited
/// would delay this node's restart in its new role.
bool not_done(const error& why) {
  return why.kind == error_kind::unavailable && !is_of_handler(why) && why.code != "region_fenced";
}
/// It may have been done, by a leader that is none any more.
bool outcome_unknown(const error& why) { return why.code == "leadership_lost" || why.code == "link_lost"; }

}  // namespace

request_forwarder::request_forwarder(node_id self, std::uint64_t first_number, environment around)
    : self_(self), around_(std::move(around)), next_number_(first_number), leaderless_since_(around_.time.now()) {}

error request_forwarder::no_leader() {
  return {error_kind::unavailable,
          "no_leader",
          "the shard has no reachable leader; retry with the same command id",
          {},
          1000};
}

timestamp request_forwarder::deadline_of(const request& what) {
  return std::visit([](const auto& one) { return one.request.deadline; }, what);
}

bool request_forwarder::repeatable(const request& what) {
  const auto* const command = std::get_if<admitted_command>(&what);
  return !command || !command->request.command_id.empty();
}

void request_forwarder::deliver(request what) {
  if (auto* const command = std::get_if<admitted_command>(&what)) {
    command->forwarded = true;
    if (is_traced(around_.tracing, command->request))
      trace_forwarding(*around_.tracing, command->request, command->answer);
  }
  const auto now = around_.time.now();
  const auto number = next_number_++;
  const auto at = waiting_.emplace(number, waiting_request{std::move(what), {}, now, first_pause}).first;
  if (leader_.value > 0) {
    send(number, at->second);
  } else if (now - leaderless_since_ > leaderless_max(around_.election_timeout)) {
    finish(at, failure(no_leader()));
  }
}

/// False if it has to wait.
bool request_forwarder::send(std::uint64_t number, waiting_request& one) {
  one.sent_to = {};
  if (leader_.value == 0 || leader_ == self_) return false;
  const auto* const command = std::get_if<admitted_command>(&one.what);
  const auto taken_in =
      command && !mutated("link-takes-no-time") ? around_.by_clock_of(leader_, command->taken_in) : timestamp{};
  if (!around_.send(leader_, to_frame(number, one.what, around_.time.now(), taken_in))) {
    again(one);
    return false;
  }
  one.sent_to = leader_;
  return true;
}

void request_forwarder::again(waiting_request& one) {
  one.sent_to = {};
  one.ask_at = around_.time.now() + one.pause;
  one.pause = backoff{first_pause, longest_pause}.next(one.pause);
}

void request_forwarder::on_answer(node_id from, frames::answer answer) {
  const auto found = waiting_.find(answer.number);
  if (found == waiting_.end() || found->second.sent_to != from) return;  // late, or of an earlier attempt
  const auto* const refused = std::get_if<frames::failure>(&answer.outcome);
  if (!refused) return finish(found, std::move(answer));
  const auto why = from_frame(*refused);
  if (not_done(why) || (outcome_unknown(why) && repeatable(found->second.what))) return again(found->second);
  finish(found, std::move(answer));
}

void request_forwarder::on_leader(node_id leader) {
  if (leader == leader_) return;
  if (leader.value == 0) leaderless_since_ = around_.time.now();
  leader_ = leader;
  if (leader_ == self_) return release_here();
  if (leader_.value == 0) return;
  // A node that led before may be cut off or stand still: its link breaks seconds later. What may be asked twice
  // is asked of the new one at once. That may not serve yet: then soon again, however long it took to find it.
  for (const auto number : numbers()) {
    const auto found = waiting_.find(number);
    if (found == waiting_.end()) continue;
    auto& one = found->second;
    if (one.sent_to.value > 0 && !repeatable(one.what)) continue;
    one.pause = first_pause;
    send(number, one);
  }
}

void request_forwarder::release_here() {
  for (const auto number : numbers()) {
    auto one = waiting_.find(number);
    if (one == waiting_.end() || (one->second.sent_to.value > 0 && !repeatable(one->second.what))) continue;
    auto what = std::move(one->second.what);
    waiting_.erase(one);
    around_.serve_here(std::move(what));
  }
}

void request_forwarder::on_link(node_id peer, bool up) {
  if (up) return;
  for (const auto number : numbers()) {
    const auto found = waiting_.find(number);
    if (found == waiting_.end() || found->second.sent_to != peer) continue;
    if (repeatable(found->second.what))
      again(found->second);
    else
      finish(found, failure(link_lost()));
  }
}

void request_forwarder::tick() {
  const auto now = around_.time.now();
  const bool leaderless = leader_.value == 0 && now - leaderless_since_ > leaderless_max(around_.election_timeout);
  if (leader_ == self_) release_here();
  for (const auto number : numbers()) {
    const auto found = waiting_.find(number);
    if (found == waiting_.end()) continue;
    auto& one = found->second;
    if (deadline_of(one.what) <= now)
      finish(found, failure(late()));
    else if (leaderless && one.sent_to.value == 0)
      finish(found, failure(no_leader()));
    else if (one.sent_to.value == 0 && one.ask_at <= now)
      send(number, one);
  }
}

void request_forwarder::fail_all(const error& why) {
  while (!waiting_.empty()) finish(waiting_.begin(), failure(why));
}

void request_forwarder::finish(std::map<std::uint64_t, waiting_request>::iterator one, result<frames::answer> answer) {
  auto what = std::move(one->second.what);
  waiting_.erase(one);
  reply(std::move(what), std::move(answer));
}

void request_forwarder::refuse(request what, const error& why) { reply(std::move(what), failure(why)); }

void request_forwarder::reply(request what, result<frames::answer> answer) {
  around_.measured.in_flight.add(-1);
  const error malformed{error_kind::internal, "answer_malformed", "the shard leader sent an unexpected response"};
  const auto why = [&] {
    if (!answer) return answer.error();
    const auto* const refused = std::get_if<frames::failure>(&answer->outcome);
    return refused ? from_frame(*refused) : malformed;
  };
  std::visit(
      [&](const auto& one) {
        around_.flight.note(flight_kind::forwarded, one.admitted, around_.time.now(), [&] {
          return flight_subject{{}, one.request.entity.text() + (answer ? "" : ": " + answer.error().code)};
        });
      },
      what);
  if (auto* const command = std::get_if<admitted_command>(&what)) {
    const auto took = around_.time.now() - command->admitted;
    around_.measured.command_us.observe(static_cast<std::uint64_t>(std::max<std::int64_t>(0, took.count() / 1000)));
    // Sagas and the node itself retry, so only a client's command has failed.
    if (!answer && command->request.from.source < origin::saga) around_.measured.commands_unavailable.add();
    auto* const done = answer ? std::get_if<frames::receipt>(&answer->outcome) : nullptr;
    command->answer(done ? result<receipt>(receipt{
                               done->version, std::move(done->events), done->repeated, {}, std::move(done->payloads)})
                         : failure(why()));
  } else {
    auto* const seen = answer ? std::get_if<frames::view>(&answer->outcome) : nullptr;
    std::get<admitted_view>(what).answer(
        seen ? result<entity_view>(entity_view{seen->version, std::move(seen->state), {}, seen->deleted})
             : failure(why()));
  }
}

std::vector<std::uint64_t> request_forwarder::numbers() const {
  std::vector<std::uint64_t> all;
  all.reserve(waiting_.size());
  for (const auto& [number, one] : waiting_) all.push_back(number);
  return all;
}

// --- Frames ------------------------------------------------------------------------------------------------------

frames::content to_frame(std::uint64_t number, const request_forwarder::request& what, timestamp now,
                         timestamp taken_in) {
  if (const auto* const view = std::get_if<admitted_view>(&what))
    return frames::look{number, view->request.entity.text(), remaining_ms(view->request.deadline, now),
                        view->request.at_least, view->request.when_finished};
  const auto& command = std::get<admitted_command>(what);
  const auto& asked = command.request;
  return frames::ask{.number = number,
                     .entity = asked.entity.text(),
                     .command = asked.command,
                     .command_id = mutated("forwarded-without-id") ? std::string() : asked.command_id,
                     .principal = asked.from.principal,
                     .trace = asked.from.effective_trace(),
                     .correlation = asked.from.effective_correlation(),
                     .remaining_ms = remaining_ms(asked.deadline, now),
                     .expects_version = asked.expected_version.has_value(),
                     .expected_version = asked.expected_version.value_or(0),
                     .voids = asked.voids,
                     .by_operator = asked.from.is_operator,
                     .waited_ms = static_cast<std::uint32_t>((now - command.taken_in) / std::chrono::milliseconds{1}),
                     .taken_in_ns = taken_in.ns,
                     .wants_events = asked.wants_events,
                     .link_id = asked.link.id,
                     .link_after = asked.link.after,
                     .rejection_is_final = asked.rejection_is_final,
                     .roles = asked.from.roles};
}

result<command_request> from_frame(frames::ask asked, timestamp now) {
  BV_ASSIGN(auto entity, entity_key::parse(asked.entity));
  return command_request{
      .entity = std::move(entity),
      .command = std::move(asked.command),
      .command_id = std::move(asked.command_id),
      .from = {.principal = std::move(asked.principal),
               .trace = std::move(asked.trace),
               .correlation = std::move(asked.correlation),
               .is_operator = asked.by_operator,
               .roles = std::move(asked.roles)},
      .deadline = now + std::chrono::milliseconds{asked.remaining_ms},
      .expected_version = asked.expects_version ? std::optional(asked.expected_version) : std::nullopt,
      .voids = std::move(asked.voids),
      .wants_events = asked.wants_events,
      .link = {asked.link_id, asked.link_after},
      .rejection_is_final = asked.rejection_is_final};
}

namespace {

frames::failure to_frame(error why) {
  return {std::string(to_string(why.kind)),
          std::move(why.code),
          std::move(why.message),
          std::move(why.context),
          static_cast<std::uint32_t>(std::max(why.retry_after_ms, 0)),
          is_repeated(why)};
}

}  // namespace

frames::outcome to_frame(result<receipt> answer) {
  if (!answer) return to_frame(std::move(answer).error());
  return frames::receipt{answer->version, std::move(answer->events), answer->repeated, std::move(answer->payloads)};
}

frames::outcome to_frame(result<entity_view> answer) {
  if (!answer) return to_frame(std::move(answer).error());
  return frames::view{answer->version, std::move(answer->state), answer->deleted};
}

error from_frame(frames::failure said) {
  return {error_kind_from(said.kind), std::move(said.code), std::move(said.message), std::move(said.context),
          said.repeated ? never_again : static_cast<int>(said.retry_after_ms)};
}

}  // namespace bv::runtime
