#include "sagas/engine/workflow/replay.hpp"

#include <algorithm>

#include "base/hash.hpp"
#include "base/schema/valid_text.hpp"
#include "sagas/engine/core.hpp"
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
    case call::target::saga: return "start " + saga_id(asked.name, asked.id);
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
  for (const auto& signal : step.signals) text += (text.empty() ? "wait for " : ", ") + signal;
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

result<const run::step_record*> replay::next(const run::state& state, const step_request& step) {
  if (position_ >= state.history.size()) return nullptr;
  const auto& record = state.history[position_];
  const auto signature = signature_of(step);
  // An ID can contain a comma, so equal signatures do not prove equal numbers of calls.
  if (signature != record.plan.signature || step.calls.size() != record.plan.calls.size())
    return failure(divergence(position_, record.plan, "requests '" + signature + "'", step.source));
  ++position_;
  return &record;
}

result<void> replay::finish(const run::state& state, const std::string& source) const {
  if (position_ >= state.history.size()) return {};
  return failure(divergence(position_, state.history[position_].plan, "ends", source));
}

timestamp replay::now(const run::state& state) const {
  return workflow_time(state, std::min(position_, state.steps.size()));
}

}  // namespace bv::sagas
