// The part of the shard that knows a command again: what is asked twice acts once, and what was taken back before it came
// does not act at all.
#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "base/probes/probe.hpp"
#include "runtime/refusal.hpp"
#include "runtime/shards/shard.hpp"

namespace bv::runtime {
namespace {

/// The body's hash of a command that was voided before it came: whatever it says.
constexpr std::uint64_t any_body = 0;

/// A saga names each call after its position, as in `checkout~o-1#0.2a`, so the same ID always means the same call.
/// Its bytes can still differ, when an upgrade between two attempts has added a field to the command.
bool is_saga_step_call(const command_request& request) {
  return request.from.principal.empty() && request.command_id.find('#') != std::string::npos;
}

bool tolerates_clock_set_back() { return !mutated("rejection-ends-with-clock-set-back"); }

}  // namespace

bool shard::answered_before(entity& who, admitted_command& command, hash128_value id, std::uint64_t body_hash) {
  if (command.request.command_id.empty()) return false;
  const auto* first = who.remembered.find(id);
  if (!first || !stands(*first, command)) return false;
  const bool same = first->body_hash == body_hash || first->body_hash == any_body || is_saga_step_call(command.request);
  auto answer = same ? decode_reply(first->reply)
                     : failure(error_kind::conflict, "command_id_reused",
                               "this command id was used for a command with other contents, or with another [node] "
                               "placement_keys; check the outcome of that command before you send this one with a "
                               "new id",
                               "commandId");
  if (!answer && passes(answer.error())) note_when_told(who, command, id);
  around_.measured.commands_repeated.add();
  reach_probe("command_repeated", {id_.value});
  if (pipeline_.committed(first->index) || mutated("duplicate-answered-early"))
    reply(command.answer, std::move(answer), command.admitted);
  else
    pipeline_.withhold(first->index,
                       withheld_receipt{command.answer, std::move(answer), command.admitted, command.request.deadline});
  return true;
}

/// A refusal for now stands for every copy of the command that was under way when it was last told: one that comes late
/// must not do what the client was told had not been done. Who asks after that is answered anew.
bool shard::stands(const remembered_command& first, const admitted_command& again) const {
  const auto said = decode_reply(first.reply);
  if (said || !passes(said.error())) return true;
  if (mutated("passing-refusal-not-kept")) return false;
  // An arrival time in the future refers to this node's clock before it was set back, so the copy's age is unknown.
  if (again.taken_in > around_.time.now() && tolerates_clock_set_back()) return true;
  // After a restart or an election, only the record has a time from before the clock was set back. The lower bound
  // keeps a clock that was far ahead from rejecting retries for as long.
  const bool came_before = again.taken_in < first.at && first.at - again.taken_in <= around_.bounds.default_deadline;
  if (came_before && tolerates_clock_set_back()) return true;
  const auto told = first.told > timestamp{} ? first.told : forgotten_told_;
  return !pipeline_.committed(first.index) || again.taken_in < told;
}

void shard::note_when_told(const entity& who, admitted_command& refused, hash128_value id) {
  refused.answer = [this, key = who.key, id, handler = std::move(refused.answer)](result<receipt> said) {
    if (auto* const still = live_.find(key)) {
      // The time never decreases, or the rejection would stop applying to copies that it has covered.
      auto told = around_.time.now();
      if (tolerates_clock_set_back()) told = std::max({told, still->remembered.last_told(), forgotten_told_});
      still->remembered.told(id, told);
    }
    handler(std::move(said));
  };
}

/// In a record of its own, before that of `command`: with only the first of them in the log, the other is asked again.
void shard::void_other(entity& who, const admitted_command& command) {
  const auto& other = command.request.voids;
  if (other.empty() || mutated("compensated-call-still-acts")) return;
  if (const auto* first = who.remembered.find(hash128(other)); first && stands(*first, command)) return;
  record(
      who, command, hash128(other), any_body, {},
      failure(error_kind::conflict, "command_voided", "this command was voided by a compensation that arrived first"));
}

}  // namespace bv::runtime
