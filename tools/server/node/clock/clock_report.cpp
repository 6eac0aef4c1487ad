#include "tools/server/node/clock/clock_report.hpp"

#include <boost/json.hpp>
#include <utility>

#include "tools/server/node/operations/bad_arguments.hpp"

namespace bv::tools {
namespace {

namespace json = boost::json;

class clock_operation final : public admin::operation {
 public:
  clock_operation(runtime::clock_supervisor& supervisor, std::function<runtime::cluster_status()> cluster)
      : supervisor_(supervisor), cluster_(std::move(cluster)) {}

  [[nodiscard]] std::string_view name() const override { return "clock"; }
  [[nodiscard]] bool alone() const override { return false; }

  result<json::object> run(const json::object& arguments, const admin::running& /*context*/) override {
    for (const auto& [key, value] : arguments)
      if (key != "accept" || !value.is_bool())
        return bad_arguments("it takes \"accept\", true or false", std::string(key));
    if (!arguments.empty() && arguments.at("accept").as_bool()) BV_TRY(supervisor_.accept());
    constexpr std::chrono::milliseconds millisecond{1};
    const auto status = supervisor_.status();
    json::object peers;
    for (const auto& member : cluster_().nodes)
      if (status.peers.contains(member.node)) peers[member.name] = status.peers.at(member.node) / millisecond;
    return json::object{{"node_time", to_rfc3339(status.node_time)},
                        {"machine_time", to_rfc3339(status.machine_time)},
                        {"offset_ms", status.offset / millisecond},
                        {"skewed", status.is_skewed},
                        {"problem", status.problem},
                        {"peer_offsets_ms", std::move(peers)}};
  }

 private:
  runtime::clock_supervisor& supervisor_;
  const std::function<runtime::cluster_status()> cluster_;
};

}  // namespace

std::unique_ptr<admin::operation> make_clock_operation(runtime::clock_supervisor& supervisor,
                                                       std::function<runtime::cluster_status()> cluster) {
  return std::make_unique<clock_operation>(supervisor, std::move(cluster));
}

void measure_clock(const runtime::clock_status& status, edge::metrics& page) {
  page.gauge("clock_offset_seconds", "How far the machine's clock is ahead of the cluster's, or of node time.",
             std::chrono::duration<double>(status.offset).count());
  page.gauge("clock_skewed", "1 while the node distrusts the machine's clock.", status.is_skewed ? 1 : 0);
}

}  // namespace bv::tools
