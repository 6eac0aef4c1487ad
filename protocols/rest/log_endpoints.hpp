#pragma once

#include <memory>

#include "protocols/edge/live/event_page.hpp"
#include "protocols/rest/environment.hpp"

namespace bv::rest {

class event_feed;

/// Events that a client asked for: the filter of `?type=` and where to start.
struct log_question {
  edge::event_filter filter;
  runtime::log_cursor from;
  bool named = true;  ///< each event of a stream bears its type as its name
};

/// The id that the last message of a stream bears if it is in vain to come back.
inline constexpr std::string_view ended_stream_id = "ended";

/// GET /api/actors/{type}/{id}/events?after=VERSION&limit=
std::unique_ptr<endpoint> make_history_endpoint(const environment& around);
/// GET /api/events?after=CURSOR&type=&limit=: from the first event on if there is no cursor, in the order of log_merge.
std::unique_ptr<endpoint> make_events_endpoint(const environment& around);
/// GET /api/events/stream?type=&as=, with Last-Event-ID or ?after=CURSOR: server-sent events, from now on if
/// neither is given.
std::unique_ptr<endpoint> make_stream_endpoint(const environment& around, event_feed& feed);
/// GET /api/cluster
std::unique_ptr<endpoint> make_cluster_endpoint(const environment& around);
/// GET /api/bv/region. It needs the same permission as the cluster's status.
std::unique_ptr<endpoint> make_region_endpoint(const environment& around, std::function<std::string()> report);

/// GET /api/bv/usage, with the same permission. `report` runs on a worker thread.
std::unique_ptr<endpoint> make_usage_endpoint(const environment& around, std::function<result<std::string>()> report);
/// GET /api/bv/placement, likewise.
std::unique_ptr<endpoint> make_placement_endpoint(const environment& around,
                                                  std::function<result<std::string>()> report);

}  // namespace bv::rest
