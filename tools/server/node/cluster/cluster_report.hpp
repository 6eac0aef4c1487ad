#pragma once

#include <boost/json/fwd.hpp>
#include <string>

#include "runtime/cluster/cluster_status.hpp"
#include "tools/server/node/cluster/placement_facts.hpp"

namespace bv::tools {

/// How a member is doing, in one word for a table, and what is wrong with it, if that is so.
struct member_health {
  /// `ok`, `unreachable`, `silent`, `unknown` (of an earlier version), `handler_unavailable`, or a readiness code.
  std::string word;
  std::string trouble;  ///< for people; empty if nobody has to do anything
};
member_health health_of(const runtime::peer_status& who);

/// What operators are shown of a cluster that was surveyed (runtime::node::survey). What is wrong stands in `problems`.
boost::json::object cluster_report(const runtime::cluster_status& seen);

/// The same with what the nodes store, the shards' sizes and rates, the copies in progress, and `warnings`.
boost::json::object cluster_report(const placement_survey& seen);
/// Its `moves`.
boost::json::array moves_report(const placement_survey& seen);
/// The response of `GET /api/bv/placement`: that report, with names in camel case.
std::string placement_text(const placement_survey& seen);

}  // namespace bv::tools
