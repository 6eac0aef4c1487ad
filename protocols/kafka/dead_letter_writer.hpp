#pragma once

#include <map>

#include "protocols/connector/inbound/record.hpp"
#include "protocols/kafka/producer.hpp"

namespace bv::kafka {

/// Writes records that could not be applied to a dead-letter topic. It holds those of the consumer's window, and
/// those of revoked partitions that are still in flight. The producer's queue bounds both.
class dead_letter_writer {
 public:
  explicit dead_letter_writer(std::unique_ptr<producer> made) : producer_(std::move(made)) {}

  /// `topic` and `partition` are where the record came from.
  void write(connector::inbound::dead_letter letter, const std::string& topic, std::int32_t partition);
  /// Appends the positions of the records that the broker has stored since the last call.
  connector::sink_status poll(std::vector<connector::inbound::position>& stored);
  [[nodiscard]] const client& connection() const { return producer_->connection(); }

 private:
  struct pending {
    connector::inbound::record original;
    connector::inbound::header_list added_headers;
    bool is_reduced = false;
  };
  void send(pending& letter);
  void handle_error(pending& letter, rd_kafka_resp_err_t code);

  std::map<const void*, std::unique_ptr<pending>> pending_;  ///< by their address, which is the producer's tag
  const std::unique_ptr<producer> producer_;                 ///< destroyed first, because it reads their bodies
};

}  // namespace bv::kafka
