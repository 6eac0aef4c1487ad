#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "protocols/connector/settings.hpp"
#include "protocols/connector/sink.hpp"

namespace bv::connector {

class position_channel;

struct outgoing_declaration {
  std::string id;      ///< "kafka.NAME"
  std::string target;  ///< for operators: "topic orders"
  outgoing_settings settings;
  sink_limits limits;
  sink_factory make_sink;
  std::string messaging_system = {}, destination = {};  ///< for spans: "kafka" and the topic
  body_writer write_body = {};                          ///< null: the envelope of `settings`
  bool applies_erasures = false;  ///< the sink empties the personal fields that it has stored for an erased user
};

struct incoming_declaration {
  std::string id;              ///< "kafka.NAME"
  std::string target;          ///< for operators: "queue payments"
  std::function<void()> wake;  ///< called when paused() or positions() has changed, on another thread; must not block
};

/// What a node has consumed since it started.
struct incoming_totals {
  std::uint64_t committed = 0, dead_letters = 0;
  std::string dead_letter_code = {};  ///< the error code of the record that was rejected last

  /// Compares only the counts.
  friend bool operator==(const incoming_totals& left, const incoming_totals& right) {
    return left.committed == right.committed && left.dead_letters == right.dead_letters;
  }
};

/// Links a consumer to its `bv_connector` entity, and to the node's log, health and metrics. Threads: any.
class incoming_control {
 public:
  virtual ~incoming_control() = default;
  /// Also true at startup, until the entity has been read.
  [[nodiscard]] virtual bool paused() const = 0;
  /// Cheap enough for every turn of a consumer. Of `problem`, operators see the code and the message.
  virtual void update(const incoming_totals& totals, const std::optional<error>& problem) = 0;
  /// For a broker whose records have stable offsets.
  virtual position_channel& positions() = 0;
};

/// Where protocols declare their connectors: edge::node_behind::connectors, in service::equip(). Connectors run from
/// the end of the step `serve` to the end of the step `drain`.
class registry {
 public:
  virtual ~registry() = default;
  /// Errors: `config_value` if the ID is taken, or if an event filter matches nothing.
  virtual result<void> add_outgoing(outgoing_declaration declared) = 0;
  virtual result<std::shared_ptr<incoming_control>> add_incoming(incoming_declaration declared) = 0;
};

}  // namespace bv::connector
