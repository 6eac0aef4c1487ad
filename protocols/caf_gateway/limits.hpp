#pragma once

#include <chrono>
#include <cstddef>

namespace bv::caf_gateway::limits {

inline constexpr std::size_t connections_max = 256;  ///< further connections are closed at once
/// For TLS, BASP's handshake and the login together; also for a new login after a credential has ended.
inline constexpr std::chrono::seconds login_timeout{10};
inline constexpr std::size_t bytes_before_login_max = std::size_t{64} << 10;  ///< fits the largest JWT

// Per connection. Exceeding one of these closes it.
inline constexpr std::size_t message_bytes_max = std::size_t{4} << 20;
inline constexpr std::size_t output_bytes_max = std::size_t{16} << 20;  ///< responses that wait for the socket
inline constexpr std::size_t senders_max = 4096;                        ///< live client actors that have sent a message
inline constexpr std::chrono::milliseconds write_timeout{20'000};

// Per connection. A request that exceeds one of these is rejected.
inline constexpr std::size_t requests_in_flight_max = 1024;
inline constexpr std::size_t subscriptions_max = 64;

/// A subscription that has buffered this much takes no more events until the client fetches them.
inline constexpr std::size_t event_buffer_bytes_max = std::size_t{64} << 10;
/// Heartbeats make the write timeout detect a client whose machine has gone.
inline constexpr std::chrono::seconds heartbeat_interval{5};
/// How long requests in flight may take when the node stops, and how long clients then have to read the responses.
inline constexpr std::chrono::seconds drain_timeout{5}, close_timeout{1};

}  // namespace bv::caf_gateway::limits
