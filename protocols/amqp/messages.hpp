// Converts between AMQP messages and the connectors' events, records and dead letters.
#pragma once

#include <string>

#include "protocols/amqp/frames.hpp"
#include "protocols/amqp/topology.hpp"
#include "protocols/connector/headers.hpp"
#include "protocols/connector/inbound/record.hpp"

namespace bv::amqp {

class event_encoder {
 public:
  /// `sink` must be valid and outlive it.
  explicit event_encoder(const sink_settings& sink);
  /// Error `amqp_message_too_large`, without effect.
  result<void> publish(const connector::message& event, frame_writer& output);

 private:
  const sink_settings& sink_;
  const routing_key_template routing_key_;
  connector::header_builder headers_;
  std::string key_;
  field_table table_;
};

class record_codec {
 public:
  /// `source` must outlive it.
  explicit record_codec(const source_settings& source) : source_(source), exchange_(dead_letter_exchange(source)) {}

  /// The record's first headers keep what its dead letter would need. If the message's properties cannot be read, the
  /// record's body is one that no command has, so that it becomes a dead letter.
  connector::inbound::record to_record(connector::inbound::partition_id partition, broker_method delivery);
  /// Publishes the original message with the reason. `letter.original` must come from to_record().
  void publish(const connector::inbound::dead_letter& letter, frame_writer& output);

 private:
  const source_settings& source_;
  const std::string exchange_;
  decoding_pool pool_;
};

}  // namespace bv::amqp
