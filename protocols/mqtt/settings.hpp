#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include "base/config/listen_address.hpp"

namespace bv::mqtt {

/// The table `[mqtt]`.
struct settings {
  bool enabled = false;
  config::listen_address listen{"127.0.0.1", 1883};
  std::string certificate, key;  ///< PEM files
  bool insecure = false, websocket = true;
  std::size_t connections_max = 20'000;
  std::uint32_t packet_size_bytes_max = 1'040'000;
  std::uint16_t keep_alive_s_max = 0;
  std::uint32_t session_expiry_s_max = 30 * 24 * 3600, queue_age_s_max = 7 * 24 * 3600;
  std::size_t queue_bytes_max = std::size_t{64} << 20U, all_queues_bytes_max = std::size_t{512} << 20U;
};

}  // namespace bv::mqtt
