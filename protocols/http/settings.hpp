#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/config/listen_address.hpp"
#include "base/config/table.hpp"
#include "protocols/edge/addresses.hpp"
#include "protocols/http/core/limits.hpp"

namespace bv::http {

inline constexpr unsigned io_threads_max = 64;

/// The table `[http]`.
struct settings {
  bool enabled = true;
  config::listen_address listen{"127.0.0.1", 8080};
  std::uint32_t threads = 0;                   ///< of the sockets; 0: one for each core
  std::vector<std::string> cors_origins;       ///< as browsers write them; "*" allows all
  std::vector<edge::network> trusted_proxies;  ///< whose X-Forwarded-For is believed
  limits bounds;
};
config::table table();

/// "https://Shop.example:443" as browsers write it in `Origin`: "https://shop.example". Error `config_value`.
result<std::string> parse_origin(std::string_view text);

}  // namespace bv::http
