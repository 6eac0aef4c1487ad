#pragma once

#include <string>

#include "base/result.hpp"

namespace bv::bench {

/// The median latency of the least that a majority commit needs on this machine, with one request at a time.
///
/// A client sends 512 bytes to a leader process over the loopback. The leader forwards them to two follower processes.
/// All three append them to their own file and call fdatasync, and the followers acknowledge. The leader responds once
/// it and one follower have the record. There is no TLS, HTTP, parsing, checksum or database.
///
/// `folder` is created. Error `reference_failed`.
result<double> bare_replication_p50_ms(const std::string& folder, double seconds);

}  // namespace bv::bench
