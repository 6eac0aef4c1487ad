#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/time.hpp"

namespace bv::runtime {
class ephemeral_channel;
class tracer;
}  // namespace bv::runtime

namespace bv::edge {

/// A finished span of any node, with the attributes that decide who may see it.
struct gathered_span {
  std::string node, id;
  timestamp start, end;
  std::string tenant, user;            ///< empty if the span has none
  std::string entity_type, entity_id;  ///< empty also if the span describes a request, a broker or another server
  std::string json;                    ///< the other fields, as JSON members without braces
};

struct gathered_spans {
  std::vector<gathered_span> spans;        ///< in the order of their start; each ID occurs once
  std::vector<std::string> missing_nodes;  ///< whose response did not arrive completely
  bool recording = false;                  ///< a node that responded has tracing enabled
  bool truncated = false;                  ///< a node has more spans than fit in a response
};

/// Asks the nodes of a cluster for their recent spans of a trace, and responds to their requests. It checks no
/// authorization. Threads: any.
class span_exchange : public std::enable_shared_from_this<span_exchange> {
 public:
  /// Each is one ephemeral message. A response has the earliest spans that fit.
  static constexpr std::size_t response_parts_max = 4;

  /// The tracer and the channel must outlive it.
  span_exchange(std::string node_name, const runtime::tracer& tracer, runtime::ephemeral_channel& channel);

  /// Subscribes to the channel. Call it once, after std::make_shared.
  void connect();

  /// Blocks until this node and all `peers` have responded, or until `deadline`.
  [[nodiscard]] gathered_spans gather(std::string_view trace_id, const std::vector<std::string>& peers,
                                      std::chrono::steady_clock::time_point deadline);

 private:
  struct pending_request {
    gathered_spans found;
    std::map<std::string, std::size_t, std::less<>> parts_received;  ///< of each node that is still awaited
  };

  void respond(bytes_view request) const;
  void receive(bytes_view part);

  const std::string node_name_;
  const runtime::tracer& tracer_;
  runtime::ephemeral_channel& channel_;
  std::shared_ptr<const void> requests_, responses_;  ///< the subscriptions

  std::mutex mutex_;
  std::condition_variable responded_;
  std::map<std::string, pending_request, std::less<>> pending_;  ///< by request ID; one for each call of gather()
};

}  // namespace bv::edge
