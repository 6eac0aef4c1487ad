#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/edge/door/checks.hpp"

namespace bv::edge {

using time_source = std::function<timestamp()>;
/// The machine's clock.
timestamp machine_time();

/// Makes callers. With a verifier it is told who they are. Without one, in auth mode `dev`, it believes them, as it always
/// does the folder's owner: who says a name has all scopes, for everybody's entities, and so has who says none. A token of
/// that mode says less, to see how a program fares with it:
///
///     dev.BASE64URL({"sub": "alice", "scope": "cart:read cart:manage", "exp": 1798761600})
///
/// Threads: any.
class credentials {
 public:
  /// `operators`: those of the believed that run the platform.
  explicit credentials(std::vector<std::string> operators, time_source now = machine_time, checks with = {});

  /// Errors, of kind unauthenticated: `bad_token`, `token_expired`, `login_required`; and as speak_for().
  /// `answer` is called once: at once, or on a thread that may take its time.
  void identify(const credential& shown, std::function<void(result<caller>)> answer) const;
  /// The same where it takes no time; else `not_known_yet`.
  [[nodiscard]] result<caller> identify(const credential& shown) const;
  static bool takes_time(const result<caller>& told) { return !told && told.error().code == "not_known_yet"; }

  /// `who` as somebody else. Error `forbidden`, unless he could have said that name himself, or has the scope
  /// `customer:represent`: then he may do for him what he may do with everybody's.
  [[nodiscard]] result<caller> speak_for(const caller& who, std::string_view principal) const;
  /// `who` with `tenant` as the tenant of its queries. Errors: `bad_address`; `other_tenant` if its credential is
  /// limited to another tenant.
  static result<caller> in_tenant(const caller& who, std::string_view tenant);
  /// A principal that the node's config declares, such as a connector's. It shows no credential in any auth mode, and
  /// has no rate limit.
  [[nodiscard]] caller declared(std::string_view wire, bearer is, bool is_operator) const;
  /// Somebody who is not there, to see what he would be told.
  [[nodiscard]] caller imagine(bearer is) const;
  /// Error `token_expired`, also of one that was revoked.
  [[nodiscard]] result<void> check_time(const caller& who) const;

  [[nodiscard]] bool believes() const { return !with_.verifies; }
  /// Whether it is meant for this node: a gateway in front of one that believes may pass tokens of its own on.
  [[nodiscard]] bool is_ours(std::string_view token) const;

 private:
  void name(caller& who, std::string_view principal) const;
  [[nodiscard]] result<caller> caller_of(const credential& shown, verifier::proven is) const;

  std::vector<std::string> operators_;
  time_source now_;
  checks with_;
  verifier::proven believed_;
};

/// A token of auth mode `dev`. `expires_at`: in whole seconds; 0 for never. Its roles grant no scopes.
std::string dev_token(std::string_view principal, const std::vector<std::string>& scopes, timestamp expires_at = {},
                      const std::vector<std::string>& roles = {});

}  // namespace bv::edge
