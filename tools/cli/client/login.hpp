#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.hpp"

/// The command line as a client of a node's provider (RFC 8628). It has one login at a time, in bv/login.json under
/// XDG_CONFIG_HOME or ~/.config, which only its owner reads.
namespace bv::tools {

struct login_options {
  std::string url;
  std::string tenant = "default", scope = "*:any";
  std::string connect;    ///< HOST:PORT of the node's RPC: commands that are sent there show the token, and no others
  std::string authority;  ///< PEM file; empty: the system's
};

/// `tell` hears what the person has to do. Waits until he has. Errors: the provider's; as http_client's; `login_not_kept`.
result<void> log_in(const login_options& asked, const std::function<void(std::string_view)>& tell);
/// Ends its tokens, and forgets them. Error `not_logged_in`.
result<void> log_out();

struct kept_login {
  std::string token, tenant;
};
/// With a token that is good for an hour at least. Nothing if there is no login, or it is not for `connect`; without
/// `connect` any will do. Error `login_over`.
result<std::optional<kept_login>> login_for(std::optional<std::string_view> connect);

}  // namespace bv::tools
