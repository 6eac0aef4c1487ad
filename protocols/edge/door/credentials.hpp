#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/edge/door/caller.hpp"

namespace bv::edge {

using time_source = std::function<timestamp()>;
/// The machine's clock.
timestamp machine_time();

/// What somebody shows on a wire. With neither a name nor a token he is `anonymous`.
struct credential {
  std::string_view wire;
  std::string_view user = {};  ///< who he says he is; believed_principal() has passed it
  std::string_view token = {};
  bool by_operators_socket = false;
};

/// Makes callers. Auth mode `dev` believes them: who says a name has all scopes, for everybody's entities, and so has who
/// says none. A token of this mode says less, to see how a program fares with it:
///
///     dev.BASE64URL({"sub": "alice", "scope": "cart:read cart:manage", "exp": 1798761600})
///
/// Threads: any.
class credentials {
 public:
  /// `operators`: the principals that run the platform.
  explicit credentials(std::vector<std::string> operators, time_source now = machine_time);

  /// Errors, of kind unauthenticated: `bad_token`, `token_expired`.
  [[nodiscard]] result<caller> identify(const credential& shown) const;
  /// `who` as somebody else. Error `forbidden`, unless he could have said that name himself.
  [[nodiscard]] result<caller> speak_for(const caller& who, std::string_view principal) const;
  /// Error `token_expired`.
  [[nodiscard]] result<void> check_time(const caller& who) const;

  /// Whether it is meant for this node: a gateway in front of it may pass tokens of its own on.
  static bool is_ours(std::string_view token);

 private:
  void name(caller& who, std::string_view principal) const;

  std::vector<std::string> operators_;
  time_source now_;
  std::shared_ptr<const std::vector<std::string>> all_scopes_;
};

/// A token of auth mode `dev`. `expires_at`: in whole seconds; 0 for never.
std::string dev_token(std::string_view principal, const std::vector<std::string>& scopes, timestamp expires_at = {});

}  // namespace bv::edge
