#include "sim/region/region_operator.hpp"

#include <algorithm>
#include <chrono>

#include "sim/plan/scenario/format.hpp"
#include "sim/region/region_host.hpp"
#include "sim/region/region_pair.hpp"

namespace bv::sim {
namespace {

constexpr duration operator_retry_interval = std::chrono::milliseconds{500};

std::string command_line_of(const region_fault& command) {
  return "bv region " + std::string(format::region_commands.at(static_cast<std::size_t>(command.command))) +
         (command.force ? " --force" : "");
}

runtime::region::operation_kind operation_kind_of(region_fault::operation command) {
  using kind = runtime::region::operation_kind;
  if (command == region_fault::operation::promote) return kind::promote;
  return command == region_fault::operation::rejoin ? kind::rejoin : kind::switch_over;
}

}  // namespace

void region_operator::enqueue(const region_fault& command, std::uint16_t node) {
  queue_.push_back({command, node});
  if (queue_.size() == 1) advance();
}

std::string region_operator::describe_current() const {
  return command_line_of(queue_.front().command) + (last_error_.empty() ? "" : " (" + last_error_ + ")");
}

void region_operator::advance() {
  while (!queue_.empty() && is_done(queue_.front())) {
    queue_.pop_front();
    last_error_.clear();
  }
  if (queue_.empty()) return;
  attempt(queue_.front());
  regions_.around().in.time().after(operator_retry_interval, [this] { advance(); });
}

bool region_operator::is_done(const task& current) const {
  if (current.command.optional) return current.attempts > 0;
  const auto& latest = regions_.history().latest();
  if (current.command.command == region_fault::operation::switch_over)
    return current.attempts > 0 && latest.epoch > current.epoch;
  const auto region = regions_.hosts().at(current.node)->region();
  if (latest.region == region) return true;
  return current.command.command == region_fault::operation::rejoin &&
         std::ranges::all_of(regions_.hosts_of(region), &region_host::is_follower);
}

void region_operator::attempt(task& current) {
  if (current.attempts == 0) current.epoch = regions_.history().latest().epoch;
  const auto members = regions_.hosts_of(regions_.hosts().at(current.node)->region());
  const std::size_t first = current.node - members.front()->node().number();
  auto& host = *members[(first + current.attempts++) % members.size()];
  const auto log = [this, &host, line = command_line_of(current.command)](const std::string& outcome) {
    const auto& around = regions_.around();
    around.log.add(around.in.time().now(), trace_kind::client, "operator",
                   line + " on " + host.node().name() + ": " + outcome);
  };
  if (!host.node().up() || host.node().stopping()) return log("the node is down");
  // On a fenced node, --force cancels the switch. The manual forbids that once the other region is the primary.
  const auto& primary = regions_.history().latest().region;
  if (current.command.force && !current.command.optional && !host.is_follower() && primary != host.region())
    return log("not sent, because the node is not a follower yet");
  host.site().operate({.kind = operation_kind_of(current.command.command), .force = current.command.force},
                      [this, log](const result<runtime::region::operation_plan>& started) {
                        last_error_ = started ? "" : describe(started.error());
                        log(started ? "started" : last_error_);
                      });
}

}  // namespace bv::sim
