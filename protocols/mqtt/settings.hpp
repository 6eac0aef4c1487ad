#pragma once

#include <cstdint>

#include "protocols/tls/port.hpp"

namespace bv::mqtt {

/// The table `[mqtt]`.
struct settings : tls::port_settings {
  settings() : port_settings(1883) {}

  bool websocket = true;
  std::size_t connections_max = 20'000;
  std::uint32_t packet_size_bytes_max = 1'040'000;
  std::uint16_t keep_alive_s_max = 0;
  std::uint16_t partitions = 1;
  std::uint16_t threads = 0;  ///< 0: one per core, up to 16
  std::uint32_t session_expiry_s_max = 30 * 24 * 3600, queue_age_s_max = 7 * 24 * 3600;
  std::size_t queue_bytes_max = std::size_t{64} << 20U, all_queues_bytes_max = std::size_t{512} << 20U;
};

}  // namespace bv::mqtt
