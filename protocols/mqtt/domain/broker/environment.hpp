#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "protocols/mqtt/domain/broker/client_access.hpp"
#include "protocols/mqtt/domain/packets/packet.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"
#include "runtime/clock.hpp"
#include "runtime/gateway.hpp"
#include "runtime/log/projection.hpp"

namespace bv::mqtt {

/// The default, and the limit below feature level 7, where a packet must fit in a command of 1 MiB.
inline constexpr std::uint32_t default_packet_bytes = 1'040'000;
/// A queue in memory does not reach further back than this. The journal keeps more (domain.cpp).
inline constexpr duration memory_queue_age_limit = std::chrono::days{7};
inline constexpr std::uint64_t queue_journal_bytes_limit = std::uint64_t{1} << 30U;

struct server_options {
  std::uint32_t packet_size_bytes_max = default_packet_bytes;
  std::uint32_t state_bytes_max = state_bytes_limit;  ///< of a partition's sessions in memory
  std::uint32_t session_expiry_s_max = 30 * 24 * 3600;
  std::uint16_t keep_alive_s_max = 0;  ///< 0: the client chooses
  duration queue_age_max = std::chrono::seconds{default_queue_age_s};
  std::size_t queue_bytes_max = default_queue_bytes;           ///< of one session or shared subscription
  std::size_t all_queues_bytes_max = std::size_t{512} << 20U;  ///< of one tenant, in memory
  std::uint16_t partitions = 1;                                ///< of a new tenant
  duration park_delay = std::chrono::seconds{10};              ///< after a persistent session was disconnected
  duration spill_age = std::chrono::minutes{10};               ///< of the oldest message of a queue in memory
  duration connect_timeout = std::chrono::seconds{10};
};

/// Written by the server's thread only, and read by any.
class counter {
 public:
  void add(std::uint64_t count = 1) { set(value() + count); }
  void set(std::uint64_t value) { value_.store(value, std::memory_order_relaxed); }
  [[nodiscard]] std::uint64_t value() const { return value_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::uint64_t> value_{0};
};

struct server_counters {
  counter connections_open, connects, connects_rejected, connections_failed, client_id_conflicts;
  counter received, rejected, sent, dropped, expired, sessions_discarded, queue_drops, not_retained, state_full;
  counter sessions, retained, state_bytes, queue_bytes, stored_queue_bytes;
};

/// All that the broker needs from a node or from the simulator. Unless noted, calls come from the server's thread.
struct server_environment {
  runtime::gateway& entities;
  runtime::event_log& log;
  const runtime::clock& clock;
  std::shared_ptr<const runtime::projection_view> rows;  ///< the read model `mqtt_rows`
  /// A monotonic clock.
  std::function<duration()> uptime;
  /// Runs a job on the server's thread, unless the server has been destroyed. Any thread; may outlive the server.
  std::function<void(std::function<void()>)> post;
  /// Passes data to server::on_forwarded() on another node. It may be lost.
  std::function<void(std::string_view node, bytes_view data)> forward;
  /// The packet is valid during the call. The handler is called once, on any thread.
  std::function<void(const connect_packet&, const peer&, login_handler)> authenticate;
  std::function<void(std::string_view message, std::string_view client_id, std::string_view detail)> warn;
  /// A connection was closed, or a message dropped, for a reason that the client can correct. Clients before version 5 are not told why.
  std::function<void(std::string_view client_id, std::string_view address, std::string_view why)> on_client_error;
  /// Passes a will to its topic service. Any node may do so, repeatedly, until one has succeeded.
  /// `in_order` is true at most once: after the messages of the will's connection and before those of the next.
  std::function<void(std::string_view tenant, const broker::sequenced& will, bool in_order, completion)> serve_will;
  std::string node;
  std::uint64_t seed = 0;  ///< different for each start of a node
  server_options options = {};
};

}  // namespace bv::mqtt
