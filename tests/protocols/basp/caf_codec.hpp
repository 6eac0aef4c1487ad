#pragma once

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/binary_deserializer.hpp>
#include <caf/binary_serializer.hpp>
#include <caf/io/basp/header.hpp>
#include <caf/scoped_execution_unit.hpp>
#include <set>
#include <string>
#include <vector>

#include "base/bytes.hpp"

namespace bv::test {

/// CAF's own serialization of BASP, as the reference for message_filter.
class caf_codec {
 public:
  template <class... Values>
  bytes encode(Values... values) {
    std::vector<char> encoded;
    static_cast<void>(caf::binary_serializer(&context_, encoded)(values...));
    return {encoded.begin(), encoded.end()};
  }

  /// Whether CAF reads exactly these bytes, as basp::instance::handle() does, and finds no handle of an actor.
  bool can_decode(const std::vector<char>& header_bytes, const std::vector<char>& payload) {
    using operation = caf::io::basp::message_type;
    caf::io::basp::header header;
    if (!decode(header_bytes, header) || !valid(header) || header.payload_len != payload.size()) return false;
    caf::node_id source, destination;
    std::vector<std::string> applications;
    caf::actor_id published = 0;
    std::set<std::string> interface;
    std::vector<caf::strong_actor_ptr> stages;
    caf::message content;
    caf::error reason;
    switch (header.operation) {
      case operation::server_handshake: return decode(payload, source, applications, published, interface) && source;
      case operation::client_handshake: return decode(payload, source) && source;
      case operation::direct_message: return decode(payload, stages, content) && stages.empty();
      case operation::monitor_message: return decode(payload, source, destination);
      case operation::down_message: return decode(payload, source, destination, reason) && !reason;
      case operation::heartbeat: return true;
      default: return false;
    }
  }

 private:
  template <class... Values>
  bool decode(const std::vector<char>& encoded, Values&... values) {
    caf::binary_deserializer source(&context_, encoded);
    return !source(values...) && source.remaining() == 0;
  }
  static caf::actor_system_config& one_worker(caf::actor_system_config& config) {
    return config.set("scheduler.max-threads", 1).set("scheduler.policy", caf::atom("sharing"));
  }

  caf::actor_system_config config_;
  caf::actor_system system_{one_worker(config_)};
  caf::scoped_execution_unit context_{&system_};
};

/// A node whose process id, and each byte of whose host id, is `number`.
inline caf::node_id numbered_node(std::uint8_t number) {
  caf::node_id::default_data::host_id_type host;
  host.fill(number);
  return caf::make_node_id(number, host);
}

}  // namespace bv::test
