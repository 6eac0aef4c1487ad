#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <string>
#include <string_view>

#include "protocols/access/config/settings.hpp"

namespace bv::access {

/// Where a secret is: `file:PATH`, `env:NAME`, or `vault:MOUNT/PATH#FIELD` in version 2 of Vault's KV engine. The error,
/// `config_value`, does not repeat the text: it may be the secret itself.
result<std::string> parse_secret_place(std::string_view text);

/// Reads secrets where they are, and again when they may have been renewed: a file each second, a vault as its table says.
/// While its source is unavailable, the last value is used. A secret that was deleted there is discarded.
/// Threads: those that may wait.
class secrets {
 public:
  /// `authority`: who vouches for the vault. `warn` hears of each failure.
  secrets(vault_settings vault, std::string authority, std::function<void(const error&)> warn)
      : vault_(std::move(vault)), authority_(std::move(authority)), warn_(std::move(warn)) {}

  /// Error `secret_unavailable`, which names the place and nothing that was read there.
  result<std::string> read(const std::string& place);

 private:
  struct kept {
    result<std::string> value;
    std::chrono::steady_clock::time_point until;
  };
  /// Empty if the source says that there is no such secret; an error if it cannot tell.
  result<std::string> fetch(const std::string& place);
  result<std::string> ask_vault(const std::string& place);

  const vault_settings vault_;
  const std::string authority_;
  const std::function<void(const error&)> warn_;
  std::mutex guard_;
  std::map<std::string, kept> kept_;
};

}  // namespace bv::access
