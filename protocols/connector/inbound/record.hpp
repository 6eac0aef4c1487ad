#pragma once

#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "base/result.hpp"

namespace bv::connector::inbound {

/// The adapter's number for a sequence of records: a Kafka partition, or an AMQP channel.
using partition_id = std::uint64_t;

struct position {
  partition_id partition = 0;
  std::int64_t offset = 0;  ///< a Kafka offset or an AMQP delivery tag; increases within a partition, with gaps

  friend bool operator==(const position&, const position&) = default;
};

using header_list = std::vector<std::pair<std::string, std::string>>;

/// A message as a broker has delivered it. All texts are arbitrary bytes.
struct record {
  position at;
  /// The same for every delivery of this record on any node, and different for other records. Empty if the broker has
  /// nothing of the kind: without an idempotency key, a redelivery is then applied again.
  std::string source_id = {};
  std::string key = {};
  std::string body = {};
  header_list headers = {};
};

/// A record that was not applied and that must be stored elsewhere.
struct dead_letter {
  record original;
  error reason;
};

/// The headers to add to a dead letter: `bv-error-code`, `bv-error-message`, and `bv-error-field` if it is known.
header_list reason_headers(const error& reason);

}  // namespace bv::connector::inbound
