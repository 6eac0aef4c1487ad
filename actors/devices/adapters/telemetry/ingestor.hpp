#pragma once

#include <bitvelocity/adapter/protocol.hpp>
#include <bitvelocity/toolkit/config.hpp>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/devices/adapters/telemetry/formats/payload.hpp"
#include "actors/devices/adapters/telemetry/formats/profiles.hpp"
#include "actors/devices/telemetry/contracts/partition.hpp"
#include "actors/devices/telemetry/contracts/write_queue.hpp"

namespace bv::telemetry {

/// The table `[ingestion]`.
struct ingestion_settings {
  std::vector<profile> profiles;
  bool last_duplicate_wins = false;
  bool keeps_text = false;
  bool separates_buckets = false;
  std::vector<std::string> device_tags = {"device"};
  std::string default_device;
};

/// A batch that was sent over HTTP.
struct batch_request {
  std::string_view device;  ///< empty: each record names its device
  std::string_view payload;
  std::optional<duration> precision = {};
  std::string_view bucket = {};  ///< as an InfluxDB client names it
};

/// Parses telemetry, authorizes it per device and stores it. It has no thread and never waits: parsing takes the
/// calling thread about 0.3 µs per point. Copies share one queue. It does not count requests against rate limits.
///
/// Threads: any. `done` is called once, on any thread, possibly before the call returns, when the accepted points are
/// durable. It must not block. Errors of all calls: those of authorization, and those of write_queue::write().
class ingestor {
 public:
  /// `gateway` is the door's entities(), and `entities` the node behind it. Both must outlive the responses.
  ingestor(const edge::guard& gateway, runtime::gateway& entities, const config::values& config,
           edge::time_source now = edge::machine_time);

  /// False if the program does not host the series store. No topic matches then.
  [[nodiscard]] bool available() const;

  /// The device whose telemetry an MQTT topic carries: `devices/ID/telemetry`, or a topic of a configured profile.
  [[nodiscard]] std::optional<topic_match> match(std::string_view topic) const;
  /// Whether a topic, or all that a filter matches, is below the calling device's name in a profile's pattern.
  [[nodiscard]] bool is_own(const edge::caller& who, std::string_view topic) const;
  /// Stores an MQTT message. An unreadable payload is no error: it is counted among the device's rejections.
  void ingest(const edge::caller& who, const topic_match& topic, std::string_view payload, write_handler done) const;
  [[nodiscard]] bool may_write(const edge::caller& who, std::string_view device) const;
  /// Stores a will for which may_write() was true earlier. Points without a time get `at`, so repeating it is safe.
  /// If the device's next message has not arrived yet (`in_order`), they get the next free millisecond from `at` on.
  void ingest_authorized(std::string_view tenant, const topic_match& topic, std::string_view payload, timestamp at,
                         bool in_order, write_handler done) const;

  /// Errors also: those of parse_payload().
  void ingest(const edge::caller& who, const batch_request& batch, write_handler done) const;

  /// Deletes a series, or all series of the device. Error `series_unknown`.
  void forget(const edge::caller& who, std::string_view device, std::optional<std::string> series,
              std::function<void(result<void>)> done) const;

  /// Deletes the points of a series in a range. Errors: `series_unknown`, `range_not_aligned`, `cluster_upgrading`.
  void delete_range(const edge::caller& who, partition::delete_range range,
                    std::function<void(result<void>)> done) const;

  /// Adds `PREFIX_points_accepted_total`, `PREFIX_points_rejected_total` and `PREFIX_points_ignored_total`.
  void measure(edge::metrics& page, const std::string& prefix) const;

 private:
  struct parts;
  std::shared_ptr<parts> parts_;
};

}  // namespace bv::telemetry
