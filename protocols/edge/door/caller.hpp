#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/runtime/gateway.hpp"

namespace bv::edge {

/// For whose entities somebody has a scope.
enum class reach : std::uint8_t { none, own, any };

/// Somebody in front of the door. Only `credentials` makes one, of what he has shown.
class caller {
 public:
  /// Never empty.
  [[nodiscard]] const std::string& principal() const { return principal_; }
  /// `credential` or `operators_socket`.
  [[nodiscard]] runtime::origin source() const { return source_; }
  /// The protocol by which he has come.
  [[nodiscard]] const std::string& wire() const { return wire_; }
  /// He runs the platform: `[auth] operators`.
  [[nodiscard]] bool is_operator() const { return is_operator_; }
  /// From then on he is nobody; 0: never.
  [[nodiscard]] timestamp expires_at() const { return expires_at_; }

  /// What he was granted: "cart:read" is for his own, "cart:read:any" for everybody's; `*` is every scope.
  [[nodiscard]] const std::vector<std::string>& scopes() const { return *scopes_; }
  [[nodiscard]] reach reach_of(std::string_view scope) const;
  /// Whether he was granted all that `other` was.
  [[nodiscard]] bool covers(const caller& other) const;

 private:
  friend class credentials;
  caller() = default;

  std::string principal_, wire_;
  std::shared_ptr<const std::vector<std::string>> scopes_;
  timestamp expires_at_;
  runtime::origin source_ = runtime::origin::credential;
  bool is_operator_ = false;
  bool believed_ = false;  ///< he has shown nothing but a name, and could have said another
};

}  // namespace bv::edge
