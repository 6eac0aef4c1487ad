#pragma once

#include <chrono>
#include <functional>
#include <string>

namespace bv::tools {

/// Whoever has started the process and wants to hear how it stands, as systemd does with `Type=notify`.
struct service_manager {
  /// Sends lines of NAME=VALUE, and never blocks: false if they were not taken. Empty: nobody listens.
  std::function<bool(const std::string& lines)> tell;
  /// For how long he bears it not to hear WATCHDOG=1; 0: for ever.
  std::chrono::microseconds watchdog{0};
};

/// The one whom NOTIFY_SOCKET, WATCHDOG_USEC and WATCHDOG_PID tell of. Call it before there are other threads.
service_manager own_service_manager();

}  // namespace bv::tools
