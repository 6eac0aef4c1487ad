#pragma once

#include <map>
#include <string>

#include "protocols/connector/inbound/settings.hpp"
#include "protocols/connector/settings.hpp"

namespace bv::connector {

/// The connectors of a config file, by the names of their tables, such as "kafka.out.shop". Each broker's protocol adds
/// its own in edge::protocol::connectors, so that they can be checked without a running node.
struct declared_tables {
  std::map<std::string, outgoing_settings> outgoing;
  std::map<std::string, inbound::settings> incoming;
};

}  // namespace bv::connector
