#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/gateway.hpp"

namespace bv::edge {

/// For whose entities somebody has a scope.
enum class reach : std::uint8_t { none, own, any };
/// "cart:read" is for his own, "cart:read:any" for everybody's; `*` is every scope.
reach reach_of(const std::vector<std::string>& granted, std::string_view scope);
/// Whether `granted` has the scope. `*` does not include those that start with `bv_fields:`, so that an admin sees
/// restricted fields only with a credential that was created for it.
bool holds(const std::vector<std::string>& granted, std::string_view scope);
/// What both allow.
std::vector<std::string> narrowed(const std::vector<std::string>& granted, const std::vector<std::string>& limit);
/// Whether `granted` allows all that `wanted` does.
bool covers(const std::vector<std::string>& granted, const std::vector<std::string>& wanted);

/// What somebody has shown.
enum class proof : std::uint8_t { name, nothing, token, cookie, key, certificate };
std::string_view to_string(proof shown);

/// Set when something has ended before its time: a session, a key, somebody's roles.
using revocation = std::shared_ptr<const std::atomic<bool>>;

/// What a credential has proven. Shared by all requests that show it.
struct bearer {
  proof shown = proof::name;
  std::string principal = {}, tenant{entity_key::default_tenant};
  std::vector<std::string> roles = {}, scopes = {};
  /// The scopes to which a token or a key is limited: beyond them not even a policy permits anything.
  std::optional<std::vector<std::string>> limit = {};
  std::uint8_t factors = 0;   ///< with which he has logged in
  bool all_tenants = false;   ///< `tenant` is only where he is if he names none
  timestamp expires_at = {};  ///< 0: never
  std::vector<revocation> rests_on = {};
  std::string api_key = {};  ///< the ID of the API key, if that is the credential
  std::string client = {};   ///< the app that holds a user's token from the node's own provider
  /// The one entity that a link token gives access to, with the queries that refer to it.
  std::optional<entity_key> only = {};

  [[nodiscard]] bool revoked() const;
};

/// Somebody in front of the door. Only `credentials` makes one, of what he has shown.
class caller {
 public:
  /// Never empty.
  [[nodiscard]] const std::string& principal() const { return principal_; }
  /// Who it really is: another than the principal if staff acts for a customer.
  [[nodiscard]] const std::string& actor() const { return acts_for_another() ? is_->principal : principal_; }
  [[nodiscard]] bool acts_for_another() const { return is_->shown != proof::name && is_->principal != principal_; }
  /// Both, as a bv::signature.
  [[nodiscard]] std::string signature() const;
  [[nodiscard]] const std::string& tenant() const { return is_->tenant; }
  [[nodiscard]] const bearer& is() const { return *is_; }
  /// `credential` or `operators_socket`.
  [[nodiscard]] runtime::origin source() const { return source_; }
  /// The protocol by which he has come.
  [[nodiscard]] const std::string& wire() const { return wire_; }
  /// Empty if he has not come over IP.
  [[nodiscard]] const std::string& address() const { return address_; }
  /// He runs his tenant: by the role admin, or, where names are believed, by `[auth] operators`.
  [[nodiscard]] bool is_operator() const { return is_operator_; }
  /// As handlers see them (runtime::caller::roles). An operator always has the role admin.
  [[nodiscard]] std::string role_names() const;
  /// Such a client can get a new identity at no cost, so only its address bounds it.
  [[nodiscard]] bool is_anonymous_or_guest() const;
  /// From then on he is nobody; 0: never.
  [[nodiscard]] timestamp expires_at() const { return is_->expires_at; }
  /// Whether he is nobody any more.
  [[nodiscard]] bool lapsed(timestamp now) const {
    return is_->revoked() || (expires_at() != timestamp{} && now >= expires_at());
  }

  [[nodiscard]] const std::vector<std::string>& scopes() const { return is_->scopes; }
  [[nodiscard]] reach reach_of(std::string_view scope) const { return edge::reach_of(scopes(), scope); }
  /// Whether he may all that `other` may.
  [[nodiscard]] bool covers(const caller& other) const;

 private:
  friend class credentials;
  caller() = default;

  std::string principal_, wire_, address_;
  std::shared_ptr<const bearer> is_;
  runtime::origin source_ = runtime::origin::credential;
  bool is_operator_ = false;
};

}  // namespace bv::edge
