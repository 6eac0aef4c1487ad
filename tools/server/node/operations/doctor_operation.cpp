#include "tools/server/node/operations/doctor_operation.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <random>
#include <thread>

#include "tools/server/node/doctor/diagnosis.hpp"
#include "tools/server/node/doctor/fact_collector.hpp"
#include "tools/server/node/operations/bad_arguments.hpp"

namespace bv::tools::doctor {
namespace {

/// An election or a short pause ends within this time, and is then no finding.
constexpr std::chrono::seconds settle_timeout{5};
constexpr std::chrono::seconds gather_timeout{30};
constexpr std::chrono::milliseconds poll_interval{50};

result<limits> read_limits(const boost::json::object& arguments) {
  limits read;
  const std::map<std::string, std::int64_t*> targets{{"backup_hours", &read.backup_hours},
                                                     {"certificate_days", &read.certificate_days},
                                                     {"disk_days", &read.disk_days}};
  for (const auto& [key, value] : arguments) {
    const auto target = targets.find(std::string(key));
    if (target == targets.end() || !value.is_int64() || value.get_int64() < 1 || value.get_int64() > limit_max)
      return bad_arguments(
          "expected backup_hours, certificate_days or disk_days, from 1 to " + std::to_string(limit_max),
          std::string(key));
    *target->second = value.get_int64();
  }
  return read;
}

/// How long after its start the survey is repeated if this is the result.
std::chrono::seconds timeout_for(const runtime::cluster_status& status) {
  if (std::ranges::any_of(status.nodes, [](const auto& node) { return node.facts == fact_collector::pending; }))
    return gather_timeout;
  const bool is_settled =
      std::ranges::none_of(status.nodes, [](const auto& node) { return node.reached && !node.answers; }) &&
      std::ranges::none_of(status.shards, [](const auto& shard) { return shard.leader == runtime::node_id{}; });
  return is_settled ? std::chrono::seconds{0} : settle_timeout;
}

boost::json::array remarks_json(const std::vector<remark>& remarks) {
  boost::json::array list;
  for (const auto& [check, nodes, message] : remarks)
    list.push_back(
        boost::json::object{{"check", check}, {"nodes", boost::json::value_from(nodes)}, {"message", message}});
  return list;
}

class doctor_operation final : public admin::operation {
 public:
  doctor_operation(survey_function survey, const runtime::clock& time, bool is_passive)
      : survey_(std::move(survey)), time_(time), is_passive_(is_passive) {}

  [[nodiscard]] std::string_view name() const override { return "doctor"; }
  [[nodiscard]] bool alone() const override { return false; }

  result<boost::json::object> run(const boost::json::object& arguments, const admin::running& context) override {
    BV_ASSIGN(const auto thresholds, read_limits(arguments));
    deployment_facts facts{.now = time_.now(), .is_passive = is_passive_};
    BV_ASSIGN(facts.cluster, survey_until_complete(context.stop));
    boost::json::array examined, findings;
    for (const auto& node : facts.cluster.nodes)
      if (auto decoded = decode_facts(node.facts)) {
        facts.nodes.emplace(node.node, *std::move(decoded));
        examined.emplace_back(node.name);
      }
    const auto outcome = diagnose(facts, thresholds);
    for (const auto& [code, nodes, message, remedy] : outcome.findings)
      findings.push_back(boost::json::object{
          {"code", code}, {"nodes", boost::json::value_from(nodes)}, {"message", message}, {"remedy", remedy}});
    return boost::json::object{{"nodes", std::move(examined)},
                               {"findings", std::move(findings)},
                               {"passed", remarks_json(outcome.passed)},
                               {"unchecked", remarks_json(outcome.unchecked)}};
  }

 private:
  [[nodiscard]] result<runtime::cluster_status> survey_until_complete(const std::stop_token& stop) const {
    const auto request_id = std::uint64_t{std::random_device()()} + 1;
    const auto started_at = std::chrono::steady_clock::now();
    while (!stop.stop_requested()) {
      auto status = survey_(request_id);
      if (std::chrono::steady_clock::now() - started_at >= timeout_for(status)) return status;
      std::this_thread::sleep_for(poll_interval);  // tidy-allow: sleep: polls other nodes, with a deadline
    }
    return failure(error_kind::unavailable, "cancelled", "the examination was cancelled");
  }

  const survey_function survey_;
  const runtime::clock& time_;
  const bool is_passive_;
};

}  // namespace

std::unique_ptr<admin::operation> make_doctor_operation(survey_function survey, const runtime::clock& time,
                                                        bool is_passive) {
  return std::make_unique<doctor_operation>(std::move(survey), time, is_passive);
}

}  // namespace bv::tools::doctor
