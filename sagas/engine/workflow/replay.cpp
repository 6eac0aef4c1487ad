#include "sagas/engine/workflow/replay.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/hash.hpp"
#include "base/schema/valid_text.hpp"
#include "base/sha256.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/http/http_call.hpp"
#include "sagas/engine/workflow/plan.hpp"

namespace bv::sagas {
namespace {

constexpr std::size_t signature_size_bytes_max = 200;

// Signatures are stored, so a change of their wording makes running workflows diverge.

std::string signature_of_call(const call& asked) {
  const auto labelled = [&](const std::string& target) {
    return asked.label.empty() ? target : target + " " + asked.label;
  };
  switch (asked.to) {
    case call::target::entity: return labelled(asked.name + "/" + asked.id);
    case call::target::service:
    case call::target::http: return labelled(asked.name);
    case call::target::code: return "code " + asked.name;
    case call::target::saga: return (asked.child.waits ? "start " : "only start ") + saga_id(asked.name, asked.id);
    case call::target::saga_end: return "end of " + saga_id(asked.name, asked.id);
    case call::target::saga_cancel: return "cancel " + saga_id(asked.name, asked.id);
    case call::target::query: return "query " + asked.name;
    case call::target::state: return "state of " + asked.name + "/" + asked.id;
  }
  return {};
}

std::string full_signature(const step_request& step) {
  if (!step.callback.empty()) return "callback " + step.callback;
  std::string text;
  for (const auto& asked : step.calls) text += (text.empty() ? "" : ", ") + signature_of_call(asked);
  const std::size_t calls_size = text.size();
  for (const auto& signal : step.signals)
    text += (text.empty() ? "wait for " : text.size() == calls_size ? ", wait for " : ", ") + signal;
  if (step.race) return "race " + text;
  if (!text.empty()) return text;
  if (step.until != timestamp{}) return "sleep";
  return step.point_of_no_return ? "point of no return" : "no calls";
}

}  // namespace

std::string signature_of(const step_request& step) {
  auto text = full_signature(step);
  if (text.size() <= signature_size_bytes_max && schema::is_utf8(text)) return text;
  // Not valid_prefix(), whose result differs from the stored signatures.
  auto start = text.substr(0, signature_size_bytes_max);
  const auto is_non_ascii = [](unsigned char byte) { return byte >= 0x80; };
  if (!schema::is_utf8(start)) std::ranges::replace_if(start, is_non_ascii, '?');
  return start + "... " + to_hex(hash128(text));
}

std::string default_name_of(const step_request& step) {
  const auto text = full_signature(step);
  auto name = schema::valid_prefix(text, signature_size_bytes_max);
  if (name != text) name += "... " + to_hex(hash128(text));
  return name;
}

run::state before_current_step(run::state state) {
  state.steps.resize(state.current);
  state.history.resize(state.current);
  state.status = run::status::running;
  state.replans = true;
  return state;
}

result<const run::step_record*> replay::next(const run::state& state, const step_request& step) {
  if (position_ >= state.history.size()) return nullptr;
  const auto& record = state.history[position_];
  const auto signature = signature_of(step);
  // An ID can contain a comma, so equal signatures do not prove equal numbers of calls.
  if (signature != record.plan.signature || step.calls.size() != record.plan.calls.size())
    return failure(divergence(position_, record.plan, "requests '" + signature + "'", step.source));
  ++position_;
  random_draws_ = 0;
  update_.responses.clear();  // they were stored with this step
  if (!record.plan.signals.empty() && !record.outcomes.empty() && !record.outcomes.back().name.empty())
    last_request_ = record.outcomes.back().request.value_or("");
  return &record;
}

result<void> replay::finish(const run::state& state, const std::string& source) const {
  if (position_ >= state.history.size()) return {};
  return failure(divergence(position_, state.history[position_].plan, "ends", source));
}

timestamp replay::now(const run::state& state) const {
  return workflow_time(state, std::min(position_, state.steps.size()));
}

void replay::set_attribute(std::string name, std::string value) {
  std::erase_if(update_.attributes, [&](const run::attribute& earlier) { return earlier.name == name; });
  update_.attributes.push_back({std::move(name), std::move(value)});
}

void replay::admit(run::participant participant) {
  std::erase_if(update_.participants,
                [&](const run::participant& earlier) { return earlier.user == participant.user; });
  update_.participants.push_back(std::move(participant));
}

void replay::respond(run::response response) {
  if (!response.request.empty()) update_.responses.push_back(std::move(response));
}

bool replay::patched(const run::state& state, const std::string& name) {
  const auto [answer, is_first_use] = patches_.emplace(name, false);
  if (!is_first_use) return answer->second;
  const auto stored = std::ranges::find(state.patches, name, &run::patch::name);
  if (stored != state.patches.end()) return answer->second = stored->step <= position_;
  if (position_ < state.history.size() || state.replans) return false;
  update_.patches.push_back(name);
  return answer->second = true;
}

/// Depends on the position, so that a value drawn by newer code does not change those after the next step.
std::string replay::next_random_bytes(const entity_key& run, const run::state& state) {
  return sha256(run.text() + "/" + std::to_string(state.iteration) + "/" +
                std::to_string(state.iteration_started_at.ns) + "/" + std::to_string(position_) + "/" +
                std::to_string(random_draws_++));
}

std::string replay::uuid(const entity_key& run, const run::state& state) {
  return http_idempotency_key({}, next_random_bytes(run, state));
}

double replay::random(const entity_key& run, const run::state& state) {
  constexpr int mantissa_bits = 53;
  return std::ldexp(static_cast<double>(hash64(next_random_bytes(run, state)) >> (64 - mantissa_bits)), -mantissa_bits);
}

}  // namespace bv::sagas
