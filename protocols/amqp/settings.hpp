#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/config/table.hpp"
#include "base/time.hpp"
#include "protocols/connector/inbound/settings.hpp"
#include "protocols/connector/settings.hpp"

namespace bv::amqp {

/// What happens to an event for which no queue is bound.
enum class unroutable_policy : std::uint8_t { wait, dead_letter, discard };

/// One table `[amqp.out.NAME]`.
struct sink_settings {
  connector::outgoing_settings common;
  std::string exchange;
  std::string routing_key = "{type}";
  unroutable_policy unroutable = unroutable_policy::wait;
  std::size_t message_size_bytes_max = std::size_t{16} << 20;
  bool declare = true;
  std::string queue;  ///< a partner's; may be empty
  std::vector<duration> retry_delays = {std::chrono::seconds{5}, std::chrono::minutes{1}, std::chrono::minutes{10}};
};

/// One table `[amqp.in.NAME]`.
struct source_settings {
  connector::inbound::settings common;
  std::string queue;
  std::string dead_letter_exchange;  ///< empty: QUEUE.dead
  bool declare = true;
  bool single_active_consumer = true;
  std::string exchange;  ///< may be empty
  std::vector<std::string> binding_keys = {"#"};
};

/// The table `[amqp]`.
struct settings {
  std::vector<config::listen_address> brokers;
  std::string vhost = "/";
  std::string username;
  std::string password;  ///< where it is (access::parse_secret_place)
  bool tls = false;
  bool insecure = false;  ///< allows plaintext to another machine
  std::string authority, certificate, key;
  std::chrono::seconds heartbeat{10};
  std::chrono::milliseconds timeout{10'000};  ///< for connecting, and for each response to a declaration
  std::map<std::string, sink_settings> sinks;
  std::map<std::string, source_settings> sources;
};

config::table table();

}  // namespace bv::amqp
