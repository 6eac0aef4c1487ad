#include "actors/devices/contracts/device.hpp"

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/devices/contracts/device_principal.hpp"
#include "actors/devices/rules/twin_document.hpp"
#include "actors/devices/views/registry.hpp"
#include "actors/devices_aggregates.hpp"

namespace bv::devices::device {
namespace {

using events = std::vector<event>;
using decision = result<events>;

constexpr std::size_t tokens_max = 4, tag_size_bytes_max = 50;

bool exists(const state& current) { return !current.principal.empty() && !current.removed; }

/// The ID is a level of MQTT topics, where + and # are wildcards.
result<void> check_id(std::string_view id) {
  if (id.size() <= id_size_bytes_max && id.find_first_of("+#") == id.npos) return {};
  return malformed("device_invalid", "a device ID has at most 100 bytes, and neither + nor #");
}

decision on(const state& current, const put& cmd, const runtime::context& ctx) {
  BV_TRY(check_id(ctx.self.id()));
  if (std::ranges::any_of(cmd.tags, [](const auto& tag) { return tag.empty() || tag.size() > tag_size_bytes_max; }))
    return malformed("device_invalid", "a tag has 1 to 50 bytes", "tags");
  if (!cmd.group.empty() && cmd.group != current.group && !has_group(ctx, cmd.group))
    return unknown("device_group_unknown", "there is no device group '" + cmd.group + "'", "group");
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  if (!exists(current)) return events{registered{principal_of(ctx.self.id()), cmd.name, cmd.group, cmd.tags, ctx.now}};
  events changes;
  if (cmd.name != current.name || cmd.tags != current.tags) changes.emplace_back(described{cmd.name, cmd.tags});
  if (cmd.group != current.group) changes.emplace_back(moved{cmd.group});
  return changes;
}

/// Everybody in a group has its provisioning key, so the key must not give access to a device that is in use.
decision on(const state& current, const enrol& cmd, const runtime::context& ctx) {
  BV_TRY(check_id(ctx.self.id()));
  const bool by_key = !cmd.token_hash.empty(), is_new = current.principal.empty();
  const bool is_member =
      exists(current) && !current.disabled && current.group == cmd.group && current.generation == cmd.generation;
  if (is_member && (by_key ? current.tokens.find(token_id(cmd.token_hash)) != nullptr : !current.provisionable))
    return events{};
  if (!is_new && !(is_member && current.provisionable))
    return rejected("device_exists", "this device ID is in use, or was disabled or removed");
  events changes;
  if (is_new) changes.emplace_back(registered{principal_of(ctx.self.id()), cmd.name, cmd.group, {}, ctx.now});
  changes.push_back(by_key ? event(token_added{{token_id(cmd.token_hash), ctx.now, cmd.token_hash}}) : certified{});
  return changes;
}

decision on(const state& current, const add_token& cmd, const runtime::context& ctx) {
  if (current.tokens.find(token_id(cmd.hash))) return events{};
  if (current.tokens.size() >= tokens_max)
    return rejected("too_many_device_tokens", "a device has at most 4 tokens; revoke one first");
  return events{token_added{{token_id(cmd.hash), ctx.now, cmd.hash}}};
}

decision on(const state& current, const revoke_token& cmd, const runtime::context&) {
  if (!current.tokens.find(cmd.token)) return unknown("device_token_unknown", "the device has no such token");
  return events{token_revoked{cmd.token}};
}

decision on(const state& current, const disable&, const runtime::context&) {
  return current.disabled ? events{} : events{disabled{}};
}
decision on(const state& current, const enable&, const runtime::context&) {
  return current.disabled ? events{enabled{}} : events{};
}
decision on(const state&, const remove&, const runtime::context& ctx) { return events{removed{ctx.now}}; }

/// For JSON that this aggregate has written.
twin_document stored(std::string_view json) { return parse_twin(json).value_or(twin_document{}); }

template <class Changed>
decision patch_section(const twin_section& section, std::string_view json, std::uint64_t if_version, timestamp now) {
  const auto patch = parse_twin(json);
  if (!patch) return malformed("twin_patch_invalid", "the patch is invalid: " + patch.error().message, "patch");
  if (if_version != 0 && if_version != section.version && !mutated("twin-ignores-version"))
    return rejected("twin_version_mismatch", "the current version is " + std::to_string(section.version), "ifVersion");
  const auto before = stored(section.json), after = patched(before, *patch);
  if (after == before) return events{};
  if (const auto size = to_json(after).size(); size > twin_size_bytes_max)
    return rejected("twin_too_large", "the state would have " + std::to_string(size) + " bytes; the limit is 8192");
  return events{Changed{to_json(changes_between(before, after)), section.version + 1, now}};
}

decision on(const state& current, const report& cmd, const runtime::context& ctx) {
  return patch_section<reported_changed>(current.reported, cmd.patch, cmd.if_version, ctx.now);
}
decision on(const state& current, const desire& cmd, const runtime::context& ctx) {
  return patch_section<desired_changed>(current.desired, cmd.patch, cmd.if_version, ctx.now);
}

void apply(state& current, const registered& evt) {
  current.principal = evt.principal;
  current.name = evt.name;
  current.group = evt.group;
  current.tags = evt.tags;
  current.registered_at = evt.at;
  current.reported = {"{}", current.reported.version + 1, evt.at};
  current.desired = {"{}", current.desired.version + 1, evt.at};
  current.delta = "{}";
  current.removed = false;
  current.provisionable = true;
}
void apply(state& current, const described& evt) {
  current.name = evt.name;
  current.tags = evt.tags;
}
void apply(state& current, const moved& evt) { current.group = evt.group; }
void apply(state& current, const token_added& evt) {
  current.tokens.put(evt.token);
  current.provisionable = false;
}
void apply(state& current, const certified&) { current.provisionable = false; }
void apply(state& current, const token_revoked& evt) { current.tokens.erase(evt.token); }
void apply(state& current, const disabled&) { current.disabled = true; }
void apply(state& current, const enabled&) { current.disabled = false; }
void apply(state& current, const removed& evt) {
  state rest{};
  rest.principal = current.principal;
  rest.reported.version = current.reported.version;
  rest.desired.version = current.desired.version;
  rest.removed = true;
  rest.removed_at = evt.at;
  rest.generation = current.generation + 1;
  current = std::move(rest);
}

void apply_patch(state& current, twin_section& section, const auto& evt) {
  section = {to_json(patched(stored(section.json), stored(evt.patch))), evt.version, evt.at};
  current.delta = to_json(delta_of(stored(current.desired.json), stored(current.reported.json)));
}
void apply(state& current, const reported_changed& evt) { apply_patch(current, current.reported, evt); }
void apply(state& current, const desired_changed& evt) { apply_patch(current, current.desired, evt); }

}  // namespace

result<std::vector<event>> decide(const state& current, const command& cmd, const runtime::context& ctx) {
  if (!exists(current) && !std::holds_alternative<put>(cmd) && !std::holds_alternative<enrol>(cmd))
    return unknown("device_unknown", "no device is registered as " + std::string(ctx.self.id()));
  return std::visit([&](const auto& alternative) { return on(current, alternative, ctx); }, cmd);
}

void evolve(state& current, const event& evt) {
  std::visit([&](const auto& alternative) { apply(current, alternative); }, evt);
}

}  // namespace bv::devices::device

std::unique_ptr<bv::runtime::aggregate_type> bv::devices::make_device() {
  const runtime::failover_rules failover{
      .revocations = {{.event = "tokenRevoked", .command = "revokeToken", .is_final = true},
                      {.event = "disabled", .command = "disable"},
                      {.event = "moved"},
                      {.event = "removed", .command = "remove", .arguments = "{}"}}};
  return std::make_unique<runtime::typed_aggregate<device::contract>>(failover);
}
