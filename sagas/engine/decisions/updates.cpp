// What a workflow reports besides its steps. A function repeats all of it in each replay, so only changes become events.
#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "sagas/engine/decisions/decisions.hpp"
#include "sagas/engine/workflow/workflow.hpp"

namespace bv::sagas::decisions {
namespace {

std::vector<run::attribute> merged_attributes(std::vector<run::attribute> attributes, const run::update& update) {
  for (const auto& changed : update.attributes) {
    std::erase_if(attributes, [&](const run::attribute& earlier) { return earlier.name == changed.name; });
    if (!changed.value.empty()) attributes.push_back(changed);
  }
  std::ranges::sort(attributes, {}, &run::attribute::name);
  return attributes;
}

std::size_t participants_after(const run::state& now, const run::update& update) {
  std::set<std::string_view> users;
  for (const auto* list : {&now.participants, &update.participants})
    for (const auto& participant : *list) users.insert(participant.user);
  return users.size();
}

tl::unexpected<error> update_exceeds(std::size_t limit, const char* what) {
  return failure(error_kind::internal, "saga_update_invalid",
                 "a run has at most " + std::to_string(limit) + " " + what);
}

}  // namespace

result<void> apply_update(const run::state& now, unfolding& out, const run::update& update, timestamp at) {
  auto attributes = merged_attributes(now.attributes, update);
  auto patches = update.patches;
  std::erase_if(patches,
                [&](const auto& name) { return std::ranges::count(now.patches, name, &run::patch::name) > 0; });
  if (attributes.size() > attributes_max) return update_exceeds(attributes_max, "attributes");
  if (participants_after(now, update) > participants_max) return update_exceeds(participants_max, "participants");
  if (now.patches.size() + patches.size() > patches_max) return update_exceeds(patches_max, "patches");

  for (auto& name : patches) out.happened(run::patched{{std::move(name), static_cast<std::uint16_t>(now.current)}});
  if (attributes != now.attributes) out.happened(run::attributes_changed{std::move(attributes)});
  for (const auto& participant : update.participants)
    if (!lists(now.participants, participant)) out.happened(run::participant_added{participant});
  if (update.status && update.status != now.published) out.happened(run::published{*update.status, at});
  for (const auto& response : update.responses)
    if (std::ranges::count(now.responses, response.request, &run::response::request) == 0)
      out.happened(run::responded{response});
  return {};
}

decision on(const definitions&, run::state& now, const run::record_heartbeat& cmd, const runtime::context&) {
  const auto direction = cmd.compensates ? run::status::compensating : run::status::running;
  const bool is_current = now.status == direction && now.iteration == cmd.iteration && now.current == cmd.step;
  if (!is_current || lists(now.heartbeats, cmd.heartbeat)) return nothing();
  unfolding out(now);
  out.happened(run::heartbeat_recorded{cmd.heartbeat});
  return out.take();
}

}  // namespace bv::sagas::decisions
