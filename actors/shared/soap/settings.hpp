#pragma once

#include <bitvelocity/toolkit/config.hpp>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/shared/soap/username_token.hpp"

namespace bv::soap {

/// The table `[soap]`: a SOAP gateway as the payment provider.
struct settings {
  bool enabled = false;
  std::string url = {};
  std::string authority = {};              ///< PEM file of the CAs to trust; empty: the system's
  std::string certificate = {}, key = {};  ///< PEM files for TLS client authentication; empty: none
  version soap = version::soap_1_1;
  std::string username = {};
  std::string password = {};  ///< its location: access/config/secrets.hpp
  password_type password_sent_as = password_type::digest;
  bool sends_addressing = false;
  bool sends_timestamp = false;
  std::string shop = "shop";  ///< distinguishes installations that share a gateway account
  std::chrono::milliseconds timeout{10'000};
  std::uint32_t max_concurrency = 16;
  std::vector<std::string> decline_faults = {"Declined", "AuthorizationExpired", "InvalidRequest", "NotSupported"};
  std::vector<std::string> retry_faults = {"Unavailable"};
  std::vector<std::string> credential_faults = {"FailedAuthentication",    "FailedCheck",    "InvalidSecurity",
                                                "InvalidSecurityToken",    "MessageExpired", "SecurityTokenUnavailable",
                                                "UnsupportedSecurityToken"};
};
config::table table();

/// The table `[soap.gateway]`: the simulated gateway.
struct gateway_settings {
  bool enabled = false;
  std::string username = {};
  std::string password = {};  ///< its location
  std::uint64_t seed = 0;
  std::uint32_t approve_percent = 90;
  std::uint32_t fail_percent = 0;  ///< of requests: rejected with the fault `Unavailable`, without effect
  std::uint32_t lose_percent = 0;  ///< of requests: carried out, but the response is lost
  std::chrono::milliseconds latency{0};
  std::chrono::milliseconds lost_response_wait{30'000};  ///< until an empty 504 takes the place of a lost response
};
config::table gateway_table();

inline constexpr std::string_view gateway_path = "/api/bv/soap/gateway";
/// Whether `url` is that of some node's simulated gateway, which collects no money.
inline bool is_simulated_gateway(std::string_view url) { return url.find(gateway_path) != std::string_view::npos; }

}  // namespace bv::soap
