#include "protocols/edge/cluster_json.hpp"

#include <algorithm>

#include "base/schema/json/json.hpp"

namespace bv::edge {
namespace {

void append_node(std::string& body, const runtime::peer_status& one) {
  schema::append_json_string(body += R"({"id":)", one.name);
  if (!one.address.empty()) schema::append_json_string(body += R"(,"address":)", one.address);
  schema::append_json_string(body += R"(,"standing":)", to_string(one.standing));
  if (!one.transport.empty()) schema::append_json_string(body += R"(,"transport":)", one.transport);
  body += one.self ? R"(,"self":true)" : R"(,"self":false)";
  body += one.reached ? R"(,"reached":true},)" : R"(,"reached":false},)";
}

/// Empty if nobody is known to lead.
std::string_view leader_of(const runtime::cluster_status& seen, std::uint16_t shard, std::string_view self) {
  if (shard >= seen.shards.size()) return self;
  const auto found = std::ranges::find(seen.nodes, seen.shards[shard].leader, &runtime::peer_status::node);
  return found == seen.nodes.end() ? std::string_view() : std::string_view(found->name);
}

}  // namespace

std::string cluster_json(const runtime::cluster_status& seen, const runtime::event_log& events, std::string_view self) {
  std::string body = "{";
  if (seen.feature_level > 0) body.append(R"("featureLevel":)").append(std::to_string(seen.feature_level)).append(",");
  body += R"("nodes":[)";
  if (seen.nodes.empty()) append_node(body, {{}, std::string(self), {}, true, true});
  for (const auto& one : seen.nodes) append_node(body, one);
  if (body.ends_with(',')) body.pop_back();
  body += R"(],"shards":[)";
  for (std::uint16_t shard = 0; shard < events.shard_count(); ++shard) {
    body.append(shard == 0 ? R"({"shard":)" : R"(,{"shard":)").append(std::to_string(shard));
    schema::append_json_string(body += R"(,"leader":)", leader_of(seen, shard, self));
    body.append(R"(,"lastOffset":)").append(std::to_string(events.end(storage::shard_id{shard}).value));
    if (shard < seen.shards.size()) body.append(R"(,"term":)").append(std::to_string(seen.shards[shard].term.value));
    if (shard < seen.shards.size() && seen.shards[shard].repairing) body += R"(,"mending":true)";
    body += '}';
  }
  return body += "]}";
}

}  // namespace bv::edge
