#pragma once

#include <bitvelocity/toolkit/service.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "actors/devices/telemetry/contracts/batch.hpp"

namespace bv::telemetry {

struct point_rejection {
  std::string device, series, code, message;
};

/// What became of the points of one request or message.
struct write_outcome {
  static constexpr std::size_t examples_max = 20;

  std::uint64_t accepted = 0, rejected = 0;
  std::vector<point_rejection> examples = {};  ///< the first rejections
  std::uint64_t ignored = 0;  ///< accepted points that were not stored, because their time has another value
};
using write_handler = std::function<void(result<write_outcome>)>;

/// The points of one request or message, by partition. Names and values must be valid.
class point_set {
 public:
  /// `partition` is partition_of(device).
  void add(unsigned partition, std::string_view device, std::string_view series, std::int64_t at_ms, double value,
           const point_details& details = {});
  /// Adds a rejected point to the outcome. If `counted`, it is also added to the device's stored counts.
  void reject(point_rejection rejection, bool counted);
  /// What its points will take in the queue.
  [[nodiscard]] std::size_t size_bytes() const;
  /// Error `payload_too_large` if they would not fit into an empty queue. The set is then incomplete.
  [[nodiscard]] result<void> check_size() const;

 private:
  friend class write_queue;

  struct rejection_count {
    std::uint64_t count = 0;
    point_rejection last = {};
  };
  /// At most one command's worth for one partition.
  struct part {
    unsigned partition = 0;
    bytes batch = {};
    std::vector<rejection_count> rejections = {};
    bool has_details = false;
  };

  void count(point_rejection rejection);
  static part finish(unsigned partition, chunk_writer& writer);
  std::vector<part> take_parts();

  std::array<std::unique_ptr<chunk_writer>, partition_count> writers_;
  std::vector<part> full_;
  std::size_t full_bytes_ = 0;
  std::map<std::pair<std::string, std::string>, rejection_count> counts_;  ///< by device and code
  write_outcome outcome_;
};

/// Sends points to their partitions. Each partition has one command in flight, and what arrives meanwhile is merged
/// into the next, so many small messages cost few commands. Threads: any.
class write_queue {
 public:
  static constexpr std::size_t queued_bytes_max = std::size_t{64} << 20;

  /// `entities` must outlive the responses that it owes.
  explicit write_queue(runtime::gateway& entities);

  /// Calls `done` once, on any thread, when all accepted points are committed. It must not block. After an error, some
  /// of the points may be stored; sending them again is safe. Errors: `overloaded`, `cluster_upgrading`, and
  /// those of the gateway.
  void write(std::string_view tenant, point_set points, write_handler done) const;

 private:
  struct request;
  struct entry;
  struct lanes;
  std::shared_ptr<lanes> lanes_;
};

}  // namespace bv::telemetry
