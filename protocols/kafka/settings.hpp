#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/config/table.hpp"
#include "protocols/connector/inbound/settings.hpp"
#include "protocols/connector/settings.hpp"

namespace bv::kafka {

/// librdkafka's configuration properties, by name.
using property_map = std::map<std::string, std::string>;

/// One table `[kafka.out.NAME]`.
struct outgoing_settings {
  connector::outgoing_settings common;
  std::string topic;
};

/// One table `[kafka.in.NAME]`.
struct incoming_settings {
  connector::inbound::settings common;
  std::vector<std::string> topics;
  std::string group, dead_letter_topic;
};

/// The table `[kafka]`.
struct settings {
  std::vector<std::string> brokers;
  bool tls = false;
  bool insecure = false;  ///< allows plaintext to another machine
  std::string authority, certificate, key;
  std::string sasl;  ///< the mechanism as librdkafka names it; empty: none
  std::string username;
  std::string password;  ///< where it is (access::parse_secret_place)
  std::string compression = "none";
  property_map properties;
  std::map<std::string, outgoing_settings> outgoing;
  std::map<std::string, incoming_settings> incoming;
};

config::table table();

}  // namespace bv::kafka
