#include "sagas/engine/step_run.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "runtime/handler_fault.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/dead_letter.hpp"

namespace bv::sagas {

namespace {

bool had_no_effect(const error& fault) { return is_refusal(fault.kind) || runtime::is_script_fault(fault); }

/// Such a call has not failed. Neither a retry nor a compensation would be right.
bool parks_run(const error& fault) {
  return fault.kind == error_kind::internal &&
         (fault.code == payload_too_large_code || fault.code == "saga_diverged" || fault.code == "code_result_invalid");
}

run::fault fault_of_call(const error& cause, const std::string& step_name) {
  return to_fault({cause.kind, cause.code, cause.message}, step_name);
}

}  // namespace

call_result result_of(const call& asked, const run::member& ended) {
  const std::string status(to_string(ended.status));
  call_result answer{{.body = ended.output.value_or(""), .name = status}};
  if (asked.to != call::target::saga || ended.status == run::status::completed) return answer;
  if (asked.child.on_failure == child_failure::proceed) return {{.name = status, .rejected = true}};
  const auto why = ended.fault ? ended.fault->message : std::string();
  answer.fault = error{error_kind::conflict, ended.fault ? ended.fault->code : "saga_" + status,
                       "saga " + saga_id(asked.name, asked.id) + " ended " + status + (why.empty() ? "" : ": " + why)};
  return answer;
}

run::outcome lost_race(const std::string& step_name) {
  return to_outcome({.fault = error{error_kind::timeout, "race_lost", "the race ended before this call"}}, step_name);
}

run::outcome to_outcome(call_result answer, const std::string& step_name) {
  if (answer.fault) {
    answer.outcome.fault = fault_of_call(*answer.fault, step_name);
    answer.outcome.rejected = had_no_effect(*answer.fault);
  }
  return std::move(answer.outcome);
}

step_run::step_run(std::vector<branch> branches, const step& options)
    : branches_(std::move(branches)),
      at_once_max_(std::max<std::size_t>(1, options.at_once_max)),
      returns_faults_(options.returns_faults),
      is_race_(options.is_race) {
  entries_.reserve(branches_.size());
  for (auto& one : branches_) entries_.emplace_back(one);
}

branch* step_run::next() {
  // What has failed is taken back as a whole: no reason to begin more of it.
  if (won_ || (failed() && !returns_faults_) || next_ == entries_.size() || under_way_ == at_once_max_) return nullptr;
  if (next_ > 0 && entries_[next_ - 1].of.asked.blocks_later_calls && entries_[next_ - 1].at != stage::done)
    return nullptr;
  auto& chosen = entries_[next_++];
  chosen.at = stage::asked;
  ++under_way_;
  return &chosen.of;
}

step_run::entry& step_run::find(std::uint16_t branch_number) {
  const auto found = std::ranges::find(entries_, branch_number, [](const entry& one) { return one.of.number; });
  BV_ASSERT(found != entries_.end() && found->at == stage::asked, "an answer to what was not asked");
  return *found;
}

void step_run::waits(std::uint16_t branch_number) {
  find(branch_number).at = stage::waiting;
  --under_way_;
}

void step_run::answered(std::uint16_t branch_number, call_result answer) {
  auto& one = find(branch_number);
  --under_way_;
  if (answer.fault && one.of.tolerated && one.of.tolerated->contains(answer.fault->code))
    answer = {{.body = answer.fault->code}};
  one.answer = std::move(answer);
  const auto& fault = one.answer.fault;
  const bool rejection_is_result = returns_faults_ || (branch_number & repeat_branch) != 0;
  won_ = won_ || (is_race_ && !fault && wins_race(one.answer.outcome));
  if (!fault || (rejection_is_result && had_no_effect(*fault))) {
    one.at = stage::done;
    ++done_;
    return;
  }
  const bool unknown_is_refusal = mutated("unknown-outcome-is-refusal") && fault->kind == error_kind::timeout;
  one.at = had_no_effect(*fault) || unknown_is_refusal ? stage::refused : stage::failed;
  (one.at == stage::refused ? first_refusal_ : first_failure_) = true;
}

bool step_run::settled() const { return won_ || (under_way_ == 0 && (failed() || done_ == entries_.size())); }

std::vector<std::string> step_run::results() const {
  std::vector<std::string> found;
  for (const auto& one : entries_) {
    const auto& outcome = one.answer.outcome;
    if (outcome.name.empty() && outcome.body.empty()) continue;
    found.resize(entries_.back().of.number + 1U);
    found[one.of.number] = outcome.name.empty() ? outcome.body : outcome.name;
  }
  return found;
}

std::map<std::uint16_t, call_result> step_run::done() const {
  std::map<std::uint16_t, call_result> found;
  for (const auto& one : entries_)
    if (one.at == stage::done) found.emplace(one.of.number, one.answer);
  return found;
}

std::vector<run::outcome> step_run::outcomes(const std::string& step_name) const {
  const auto failed_entry = std::ranges::find(entries_, stage::failed, &entry::at);
  std::vector<run::outcome> found;
  found.reserve(entries_.size());
  for (const auto& one : entries_) {
    if (won_ && one.at < stage::done) {
      found.push_back(lost_race(step_name));
      continue;
    }
    const bool abandoned = one.at == stage::waiting && failed_entry != entries_.end();
    found.push_back(to_outcome(abandoned ? call_result{.fault = failed_entry->answer.fault} : one.answer, step_name));
  }
  return found;
}

std::size_t step_run::outcomes_size_bytes(const std::string& step_name) const {
  std::size_t size = 0;
  for (const auto& one : entries_)
    size +=
        one.answer.fault ? stored_size_bytes(to_outcome(one.answer, step_name)) : stored_size_bytes(one.answer.outcome);
  return size;
}

std::vector<std::uint16_t> step_run::waiting() const {
  std::vector<std::uint16_t> found;
  for (const auto& one : entries_)
    if (one.at == stage::waiting) found.push_back(one.of.number);
  return found;
}

run::broken step_run::broken(std::uint16_t step, const std::string& step_name) const {
  run::broken found{.step = step, .fault = {}, .final = first_refusal_, .refused = {}, .retry_after_ms = 0};
  const auto telling = first_refusal_ ? stage::refused : stage::failed;
  for (const auto& one : entries_) {
    if (one.at == stage::refused) found.refused.push_back(one.of.number);
    if (one.at == stage::refused || one.at == stage::failed) found.failed.push_back(call_index(one.of.number));
    if (one.at == stage::done && call_index(one.of.number) == one.of.number) found.done.push_back(one.of.number);
    if (one.at == stage::waiting) found.waiting.push_back(one.of.number);
    const auto& why = one.answer.fault;
    if (!why) continue;
    if (!found.final && parks_run(*why)) {
      found.final = true;
      found.fault = fault_of_call(*why, step_name);
    }
    found.retry_after_ms = std::max(found.retry_after_ms, static_cast<std::uint32_t>(std::max(why->retry_after_ms, 0)));
    if (one.at == telling && found.fault.code.empty()) found.fault = fault_of_call(*why, step_name);
  }
  return found;
}

}  // namespace bv::sagas
