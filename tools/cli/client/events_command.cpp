#include "tools/cli/client/events_command.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <optional>

#include "base/schema/json/envelope.hpp"
#include "protocols/command_line/log_reading.hpp"
#include "protocols/rpc/named.hpp"

namespace bv::tools {
namespace {

/// Prints those that are wanted. Called by one thread at a time.
class event_printer {
 public:
  event_printer(const rpc::node_client& node, const events_options& what, std::optional<entity_key> only,
                const client_manner& how)
      : node_(node), how_(how), only_(std::move(only)), left_(what.count_max == 0 ? SIZE_MAX : what.count_max) {}

  /// Whether more may follow.
  [[nodiscard]] bool wants_more() const { return left_ > 0; }

  result<void> print(const std::vector<runtime::logged_event>& events) {
    for (const auto& event : events) {
      if (left_ == 0) return {};
      if (only_ && event.entity != *only_) continue;
      BV_TRY(print(event));
      --left_;
    }
    return {};
  }

 private:
  result<void> print(const runtime::logged_event& event) {
    const auto& all = node_.aggregates();
    const auto contract =
        std::ranges::find(all, event.entity.type(), [](const auto* one) { return std::string_view(one->name()); });
    if (contract == all.end()) return {};  // the runtime's own, which no protocol shows
    BV_ASSIGN(const auto text, schema::event_json(**contract,
                                                  {.shard = event.shard.value,
                                                   .offset = event.offset.value,
                                                   .entity = event.entity,
                                                   .ordinal = event.ordinal,
                                                   .at = event.at,
                                                   .trace = event.trace,
                                                   .correlation = event.correlation,
                                                   .producer = {},
                                                   .epoch = event.epoch},
                                                  event.payload));
    how_.write(repl::to_text(boost::json::parse(text), how_.on) + "\n");
    return {};
  }

  const rpc::node_client& node_;
  const client_manner& how_;
  const std::optional<entity_key> only_;
  std::size_t left_;
};

}  // namespace

result<void> run_events(rpc::node_client& node, const events_options& what, const client_manner& how) {
  rpc::follow_request wanted;
  std::optional<entity_key> only;
  if (!what.types.empty()) {
    BV_ASSIGN(wanted.wanted, rpc::find_events(node, what.types));
  }
  if (!what.entity.empty()) {
    BV_ASSIGN(auto entity, rpc::find_entity(node, how.tenant, what.entity));
    if (what.types.empty()) wanted.wanted = {{std::string(entity.key.type())}};
    only = std::move(entity.key);
  }
  event_printer printer(node, what, std::move(only), how);
  std::optional<runtime::log_cursor> end;
  if (!what.follow) {
    BV_ASSIGN(end, end_of_log(node, how));
  }
  wanted.after = !what.after.empty() || !end
                     ? what.after
                     : runtime::to_text({std::vector<storage::event_offset>(end->offsets.size())});
  return read_log(node, std::move(wanted), [&](const rpc::followed_events& seen) -> result<bool> {
    BV_TRY(printer.print(seen.events));
    if (!printer.wants_more()) return false;
    if (!end) return true;
    BV_ASSIGN(const auto at, runtime::parse_cursor(seen.cursor));
    return !has_reached(at, *end);
  });
}

}  // namespace bv::tools
