#include "runtime/region/control/status.hpp"

#include "runtime/region/control/json_object.hpp"

namespace bv::runtime::region {
namespace {

std::uint64_t whole_ms(duration span) { return static_cast<std::uint64_t>(span / std::chrono::milliseconds{1}); }

std::string problem_json(const problem& found) {
  return json_object().text("code", found.code).text("message", found.message).finish();
}

std::string node_json(const node_status& node) {
  json_object json;
  json.text("name", node.name).text("region", node.region).text("role", name_of(node.role));
  json.number("epoch", node.epoch).flag("self", node.self).flag("ready", node.ready).flag("silent", node.silent);
  json.flag("missing", node.missing).text("url", node.url);
  if (node.role != role::follower || node.missing) return json.finish();
  json.text("followState", to_string(node.follow_state)).text("source", node.source).time("closed", node.closed);
  if (node.lag_known) json.number("lagMs", whole_ms(node.lag));
  if (!node.follow_problem.code.empty()) json.raw("followProblem", problem_json(node.follow_problem));
  return json.finish();
}

std::string rejected_json(const rejected_link& link) {
  return json_object().text("name", link.name).raw("reason", problem_json(link.reason)).finish();
}

std::string promotion_json(const promotion& made) {
  json_object json;
  json.number("epoch", made.epoch).text("region", made.region).flag("planned", made.planned);
  json.time("at", timestamp{made.at_ns}).time("cut", timestamp{made.cut_ns});
  return json.list("cutIndexes", made.cut, [](std::uint64_t index) { return std::to_string(index); }).finish();
}

std::string operation_json(const operation_status& shown) {
  json_object json;
  json.number("id", shown.id).text("kind", name_of(shown.kind)).text("state", name_of(shown.state));
  json.text("node", shown.node).text("step", shown.step).text("detail", shown.detail);
  if (shown.state == operation_state::failed) json.raw("failure", problem_json(shown.failure));
  return json.finish();
}

std::string rejoin_json(const rejoin_report& report) {
  json_object json;
  json.number("epoch", report.epoch).time("at", timestamp{report.at_ns}).time("cut", timestamp{report.cut_ns});
  json.text("file", report.file).number("lostCommands", report.lost_commands).number("lostEvents", report.lost_events);
  if (!report.missing_shards.empty())
    json.list("missingShards", report.missing_shards, [](std::uint16_t shard) { return std::to_string(shard); });
  return json.number("mergedCommands", report.merged_commands).flag("complete", report.complete).finish();
}

}  // namespace

std::string_view name_of(role value) {
  switch (value) {
    case role::primary: return "primary";
    case role::fenced: return "fenced";
    case role::follower: return "follower";
  }
  return "unknown";
}

std::string_view name_of(operation_kind value) {
  switch (value) {
    case operation_kind::switch_over: return "switch";
    case operation_kind::promote: return "promote";
    case operation_kind::rejoin: return "rejoin";
    case operation_kind::reseed: return "reseed";
  }
  return "unknown";
}

std::string_view name_of(operation_state value) {
  switch (value) {
    case operation_state::running: return "running";
    case operation_state::failed: return "failed";
    case operation_state::done: return "done";
  }
  return "unknown";
}

std::string to_json(const status& value) {
  json_object json;
  json.text("deployment", value.deployment).raw("self", node_json(value.self));
  json.text("primaryRegion", value.primary_region).text("primaryUrl", value.primary_url).number("epoch", value.epoch);
  json.list("nodes", value.nodes, node_json).list("rejected", value.rejected, rejected_json);
  json.list("promotions", value.promotions, promotion_json);
  if (!value.promotions.empty()) json.raw("lastPromotion", promotion_json(value.promotions.back()));
  if (value.operation) json.raw("operation", operation_json(*value.operation));
  if (value.last_rejoin) json.raw("lastRejoin", rejoin_json(*value.last_rejoin));
  if (const auto& reseed = value.last_reseed)
    json.raw("lastReseed", json_object().time("from", reseed->from).time("until", reseed->until).finish());
  if (!value.promotion_obstacle.code.empty()) json.raw("promotionObstacle", problem_json(value.promotion_obstacle));
  json.number("outboxPending", value.outbox_pending);
  return json.number("sentBytes", value.sent_bytes).number("receivedBytes", value.received_bytes).finish();
}

std::string to_json(const operation_plan& value) {
  json_object json;
  json.number("id", value.id).text("kind", name_of(value.kind)).text("primaryRegion", value.primary_region);
  json.time("cut", value.cut).number("lagMs", whole_ms(value.lag)).number("lostCommands", value.lost_commands);
  return json.texts("steps", value.steps).finish();
}

}  // namespace bv::runtime::region
