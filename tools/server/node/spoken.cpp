#include "tools/server/node/spoken.hpp"

#include <algorithm>
#include <ranges>
#include <utility>

namespace bv::tools {

spoken_protocols::spoken_protocols(edge::protocol_list all, const edge::environment& around, logger& log)
    : all_(std::move(all)) {
  http::places* offered = nullptr;
  for (const auto& protocol : *all_) {
    one next{protocol.name, std::make_unique<request_log>(log, protocol.name), nullptr};
    auto given = around;
    given.watch = next.watch.get();
    given.http = offered;
    given.log = [&log, name = protocol.name](std::string_view message, edge::log_fields fields) {
      log.write(log_level::info, name, message, fields);
    };
    given.warn = [&log, name = protocol.name](std::string_view message, edge::log_fields fields) {
      log.write(log_level::warning, name, message, fields);
    };
    next.service = protocol.make(given);
    if (!next.service) continue;
    if (auto* const places = next.service->places()) offered = places;
    made_.push_back(std::move(next));
  }
}

spoken_protocols::~spoken_protocols() {
  stop();
  // What HTTP's paths lead to lives in those behind it: the paths go first.
  for (auto& each : made_) each.service.reset();
}

result<void> spoken_protocols::wait(const std::function<error()>& why) {
  for (auto& each : made_) BV_TRY(each.service->wait(why));
  return {};
}

result<void> spoken_protocols::equip(edge::node_behind& node, edge::door_options& how) {
  for (auto& each : made_) BV_TRY(each.service->equip(node, how));
  return {};
}

void spoken_protocols::offer(std::vector<std::unique_ptr<admin::operation>>& operations) {
  for (auto& each : made_) each.service->offer(operations);
}

result<void> spoken_protocols::serve(edge::door& in) {
  for (auto& each : std::views::reverse(made_)) {
    const std::lock_guard lock(guard_);
    BV_TRY(each.service->serve(in));
  }
  return {};
}

void spoken_protocols::announce_stop() {
  for (auto& each : made_) each.service->announce_stop();
}

void spoken_protocols::stop() {
  for (auto& each : std::views::reverse(made_)) each.service->drain();
  for (auto& each : std::views::reverse(made_)) each.service->stop();
}

void spoken_protocols::take_up(const config::values& chosen) {
  const std::lock_guard lock(guard_);
  for (auto& each : made_) each.service->take_up(chosen);
}

void spoken_protocols::measure(edge::metrics& page) const {
  const std::lock_guard lock(guard_);
  for (const auto& each : made_) each.service->measure(page);
}

void spoken_protocols::add_warnings(std::vector<std::string>& codes) const {
  for (const auto& each : made_) each.service->add_warnings(codes);
}

std::uint16_t spoken_protocols::port(std::string_view name) const {
  const auto found = std::ranges::find(made_, name, &one::name);
  return found == made_.end() ? 0 : found->service->port();
}

}  // namespace bv::tools
