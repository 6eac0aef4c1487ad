#include "tools/server/node/operations/check_operation.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <utility>

#include "runtime/integrity/log_check.hpp"
#include "runtime/node/node.hpp"
#include "tools/server/node/operations/bad_arguments.hpp"

namespace bv::tools {
namespace {

result<runtime::log_check_options> read_check_options(const boost::json::object& arguments) {
  constexpr std::uint64_t megabyte = 1'000'000;
  const auto is_within = [](const boost::json::value& value, std::int64_t least, std::int64_t most) {
    return value.is_int64() && value.as_int64() >= least && value.as_int64() <= most;
  };
  const auto is_shard = [&](const boost::json::value& value) { return is_within(value, 0, check_shard_max); };
  runtime::log_check_options options{.bytes_per_s_max = check_rate_mb_default * megabyte};
  for (const auto& [key, value] : arguments) {
    if (key == "rate_mb" && is_within(value, 1, check_rate_mb_max)) {
      options.bytes_per_s_max = value.to_number<std::uint64_t>() * megabyte;
    } else if (key == "shards" && value.is_array() && std::ranges::all_of(value.as_array(), is_shard)) {
      for (const auto& shard : value.as_array()) options.shards.push_back(shard.to_number<std::uint16_t>());
    } else {
      return bad_arguments("it takes \"shards\", a list of shard numbers, and \"rate_mb\", 1 to 1000000",
                           std::string(key));
    }
  }
  return options;
}

boost::json::object log_finding_json(const runtime::log_finding& finding, const std::string& own_name) {
  using kind = runtime::log_finding::kind;
  const auto batch = "batch " + std::to_string(finding.index.value);
  const auto describe_as = [&](const char* name, const std::string& problem) {
    boost::json::object json{{"kind", name}, {"node", finding.node}, {"shard", finding.shard.value}};
    if (finding.index.value > 0) json["index"] = finding.index.value;
    if (finding.offset.value > 0) json["offset"] = finding.offset.value;
    json["message"] = "shard " + std::to_string(finding.shard.value) + ": node " + finding.node + " " + problem;
    return json;
  };
  switch (finding.what) {
    case kind::differs:
      return describe_as("differs", "differs from node " + own_name + ", first at " + batch + " (offset " +
                                        std::to_string(finding.offset.value) + ")");
    case kind::damaged: return describe_as("damaged", "cannot read " + batch + "; later batches were not checked");
    case kind::behind: return describe_as("behind", "has not committed " + batch + "; later batches were not checked");
    case kind::unreachable:
      return describe_as("unreachable", "did not respond; it was not checked in later shards either");
    case kind::quarantined: break;
  }
  return describe_as("quarantined", "is quarantined; save its events with `bv admin backup --as-is`, then replace it");
}

class log_check_operation final : public admin::operation {
 public:
  log_check_operation(runtime::node& node, std::string node_name) : node_(node), node_name_(std::move(node_name)) {}

  std::string_view name() const override { return "check"; }
  bool alone() const override { return true; }

  result<boost::json::object> run(const boost::json::object& arguments, const admin::running& running) override {
    BV_ASSIGN(auto options, read_check_options(arguments));
    options.stop = running.stop;
    options.on_progress = [&](std::uint64_t done, std::uint64_t total) {
      running.progress({{"done_batches", done}, {"total_batches", total}});
    };
    BV_ASSIGN(const auto report, node_.check_log(node_name_, options));
    boost::json::array findings;
    for (const auto& finding : report.findings) findings.push_back(log_finding_json(finding, node_name_));
    boost::json::array skipped;
    for (const auto& [shard, holders] : report.skipped)
      skipped.push_back(
          boost::json::object{{"shard", shard.value}, {"holders", boost::json::array(holders.begin(), holders.end())}});
    return boost::json::object{{"node", node_name_},
                               {"peers", boost::json::array(report.peers.begin(), report.peers.end())},
                               {"shards", report.shards},
                               {"batches", report.batches},
                               {"size_bytes", report.size_bytes},
                               {"findings", std::move(findings)},
                               {"skipped", std::move(skipped)}};
  }

 private:
  runtime::node& node_;
  const std::string node_name_;
};

}  // namespace

std::unique_ptr<admin::operation> make_check_operation(runtime::node& node, std::string node_name) {
  return std::make_unique<log_check_operation>(node, std::move(node_name));
}

}  // namespace bv::tools
