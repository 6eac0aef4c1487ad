#include "actors/devices/contracts/group.hpp"

#include <bitvelocity/toolkit/csv.hpp>
#include <bitvelocity/toolkit/rules.hpp>

#include "actors/devices/contracts/device_principal.hpp"
#include "actors/devices/views/registry.hpp"
#include "actors/devices_aggregates.hpp"

namespace bv::devices::group {
namespace {

using events = std::vector<event>;
using decision = result<events>;

bool exists(const state& current) { return current.created_at != timestamp{}; }

decision on(const state& current, const put& cmd, const runtime::context& ctx) {
  if (ctx.self.id().size() > id_size_bytes_max)
    return malformed("device_group_invalid", "a group ID has at most 100 bytes");
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  if (!exists(current)) return events{created{cmd.name, ctx.now}};
  return cmd.name == current.name ? events{} : events{renamed{cmd.name}};
}

decision on(const state& current, const set_key& cmd, const runtime::context& ctx) {
  return cmd.hash == current.key_hash ? events{} : events{key_set{cmd.hash, ctx.now}};
}

decision on(const state& current, const revoke_key&, const runtime::context&) {
  return current.key_hash.empty() ? events{} : events{key_revoked{}};
}

/// Only the certificates of a PEM text, in the strict form of RFC 7468. Empty for a blank text.
result<std::string> certificates_in(std::string_view text) {
  constexpr std::string_view begin = "-----BEGIN CERTIFICATE-----", end = "-----END CERTIFICATE-----";
  constexpr std::string_view blanks = " \t\r\n";
  constexpr std::string_view base64 = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
  constexpr std::size_t line_size = 64;
  const auto invalid = [](const char* why) { return malformed("device_authority_invalid", why, "certificates"); };
  if (text.find("PRIVATE KEY-----") != text.npos)
    return invalid("the text contains a private key; send only the CA's certificate");
  std::string all;
  for (auto at = text.find(begin); at != text.npos; at = text.find(begin, at)) {
    const auto body_at = at + begin.size();
    at = text.find(end, body_at);
    std::string body(text.substr(body_at, at - body_at));
    std::erase_if(body, [&](char c) { return blanks.find(c) != blanks.npos; });
    if (at == text.npos || body.empty() || body.find_first_not_of(base64) != body.npos)
      return invalid("a certificate is incomplete or damaged");
    all.append(begin).append("\n");
    for (std::size_t line = 0; line < body.size(); line += line_size) all.append(body, line, line_size).append("\n");
    all.append(end).append("\n");
  }
  if (all.empty() && without_mark(text).find_first_not_of(blanks) != text.npos)
    return invalid("the text has no PEM certificate, which begins with -----BEGIN CERTIFICATE-----");
  return all;
}

decision on(const state& current, const set_authority& cmd, const runtime::context&) {
  BV_ASSIGN(const auto certificates, certificates_in(cmd.certificates));
  return certificates == current.authority ? events{} : events{authority_set{certificates}};
}

decision on(const state&, const remove&, const runtime::context& ctx) {
  if (const auto members = group_size(ctx, ctx.self.id()); members > 0)
    return rejected("device_group_not_empty", "move or remove its " + std::to_string(members) + " devices first");
  return events{removed{}};
}

void apply(state& current, const created& evt) {
  current.name = evt.name;
  current.created_at = evt.at;
  current.removed = false;
}
void apply(state& current, const renamed& evt) { current.name = evt.name; }
void apply(state& current, const key_set& evt) {
  current.key_hash = evt.hash;
  current.key_created_at = evt.at;
}
void apply(state& current, const key_revoked&) { apply(current, key_set{}); }
void apply(state& current, const authority_set& evt) { current.authority = evt.certificates; }
void apply(state& current, const removed&) {
  current = {};
  current.removed = true;
}

}  // namespace

result<std::vector<event>> decide(const state& current, const command& cmd, const runtime::context& ctx) {
  if (!exists(current) && !std::holds_alternative<put>(cmd))
    return unknown("device_group_unknown", "there is no device group " + std::string(ctx.self.id()));
  return std::visit([&](const auto& alternative) { return on(current, alternative, ctx); }, cmd);
}

void evolve(state& current, const event& evt) {
  std::visit([&](const auto& alternative) { apply(current, alternative); }, evt);
}

}  // namespace bv::devices::group

std::unique_ptr<bv::runtime::aggregate_type> bv::devices::make_group() {
  const runtime::failover_rules failover{.revocations = {{.event = "keySet"},
                                                         {.event = "keyRevoked", .command = "revokeKey"},
                                                         {.event = "authoritySet"},
                                                         {.event = "removed", .command = "remove"}}};
  return std::make_unique<runtime::typed_aggregate<group::contract>>(failover);
}
