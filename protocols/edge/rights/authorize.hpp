#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/schema/contract.hpp"
#include "base/schema/restricted/redaction.hpp"
#include "protocols/edge/rights/caller.hpp"

namespace bv::edge {

/// What somebody may want of a node. It refers to its contract.
struct element {
  enum class deed : std::uint8_t { command, read, listen, notify, query, cluster, metrics, make_key, schema, resume };

  static element state_of(const schema::aggregate_contract& of) { return {deed::read, of.state_scope(), &of}; }
  static element events_of(const schema::aggregate_contract& of) { return {deed::listen, of.events_scope(), &of}; }
  static element notices_of(const schema::aggregate_contract& of) { return {deed::notify, of.notices_scope(), &of}; }
  static element command_of(const schema::aggregate_contract& of, const schema::command_type& command) {
    return {deed::command, command.scope, &of, &command};
  }
  static element query(const schema::query_contract& of) {
    return {.is = deed::query, .scope = of.scope(), .asked = &of};
  }
  static element cluster() { return {deed::cluster, "cluster:read"}; }
  static element read_model_resumption() { return {deed::resume, "cluster:manage"}; }
  static element metrics() { return {deed::metrics, "metrics:read"}; }
  static element key_making() { return {deed::make_key, "apikey:manage"}; }
  /// What GraphQL's introspection and gRPC's reflection tell.
  static element description() { return {deed::schema, "schema:read"}; }

  deed is = deed::command;
  std::string_view scope;
  const schema::aggregate_contract* of = nullptr;
  const schema::command_type* command = nullptr;
  const schema::query_contract* asked = nullptr;
  bool for_other_users = false;  ///< set by a protocol that knows the owner itself, as MQTT does of a topic

  /// As policies and the audit trail call it: cart.clear, cart.read, query.ListOrders, node.cluster.
  [[nodiscard]] std::string name() const;
  /// The same only for the same element.
  [[nodiscard]] std::uintptr_t key() const;
  [[nodiscard]] bool changes() const {
    return is == deed::command || is == deed::notify || is == deed::make_key || is == deed::resume;
  }
  [[nodiscard]] bool is_signal() const { return command && command->signal_seconds > 0; }
  /// It reads an entity of a `$forMembers` type, or sends it a signal or a notice. Handlers decide about commands.
  [[nodiscard]] bool needs_membership() const { return of && of->for_members() && (!command || is_signal()); }
  /// It shows what belongs to others.
  [[nodiscard]] bool everybodys() const { return for_other_users || (asked && asked->everybodys()); }
};

enum class verdict : std::uint8_t {
  granted,
  if_his_own,       ///< which only the entity's state or its list of members can tell
  if_state_allows,  ///< a policy asks for the state
};

/// Lets a caller start, signal and read runs of sagas, as far as the saga allows that to this user.
inline constexpr std::string_view saga_signal_scope = "saga:signal";

/// Whether the request starts or signals a run, from a caller that is no operator. The saga checks its permission.
bool is_checked_by_saga(const caller& who, const element& what);

/// What the contracts say of who may do what; weigh() adds the policies. `entity` is null where it is about none, or
/// about all of the type. Errors: `other_tenant`, `scope_missing`, `not_yours`; `forbidden` for what `$Bv.sender` keeps
/// for others; `unknown_command` for what no protocol offers.
result<verdict> authorize(const caller& who, const element& what, const entity_key* entity);

/// Whether he may see what the contract withholds (`$Bv.withheld`). Error: `scope_missing`.
result<void> authorize_withheld(const caller& who, const schema::aggregate_contract& of);

/// What he is told who has the scope for his own only.
error not_yours(const caller& who, std::string_view scope, std::string_view entity);

/// Error `other_tenant` if the caller's credential is limited to another tenant.
result<void> check_tenant_access(const caller& who, std::string_view tenant);

/// By the caller's `bv_fields:` scopes.
schema::visible_fields visible_fields_of(const caller& who);

}  // namespace bv::edge
