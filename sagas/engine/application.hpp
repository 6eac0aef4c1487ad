#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "runtime/node/node.hpp"
#include "sagas/engine/domain.hpp"
#include "sagas/engine/engine.hpp"

namespace bv::sagas {

namespace schedule {
struct environment;
}

using view_finder = std::function<std::shared_ptr<const runtime::projection_view>(std::string_view name)>;
using query_handlers = std::vector<std::unique_ptr<runtime::query_handler>>;

/// What sagas need from the program that hosts them.
struct saga_host {
  /// Runs a query, which may read the disk. False: too many are waiting. Null: queries run on the calling thread.
  std::function<bool(std::function<void()>)> in_background = {};
  /// Null: the host takes no callbacks. See http/callback.hpp.
  callback_url_maker callback_url = {};
  /// Returns 32 hexadecimal digits that nobody can guess. Threads: any.
  secret_source draw_secret = {};
  /// For the simulator: a result that replaces the query's own.
  std::function<std::optional<result<bytes>>(std::string_view name, bytes_view parameters)> scripted_query = {};
};

/// All that a node hosts: its domains, and the sagas that run through them. A production node, a benchmark and the
/// simulator host the same.
class application {
 public:
  /// `services`: what sagas call besides what the domains bring themselves.
  application(const std::vector<domain>& domains, std::vector<std::shared_ptr<downstream>> services,
              runtime::note_handler notes, const saga_settings& settings = {});

  /// Adds its aggregates, projections and handlers.
  void register_with(runtime::node_options& node) const;
  /// Lets sagas run queries and create callback URLs, and creates the gates of services. Call it before the node starts,
  /// and release the result before the node is destroyed.
  [[nodiscard]] std::shared_ptr<void> attach(runtime::node& node, const runtime::clock& time, saga_host host);
  /// The queries of all domains and of the sagas. `find` gives the node's served tables.
  [[nodiscard]] query_handlers queries(const view_finder& find) const;
  [[nodiscard]] std::vector<const schema::aggregate_contract*> contracts() const;
  /// Whether a gate holds the calls to a service, as it does to the payment provider after a forced promotion.
  /// Threads: any, after attach().
  [[nodiscard]] bool holds_calls() const;
  [[nodiscard]] const engine_parts& engine() const { return *engine_; }
  [[nodiscard]] const schedule::environment& schedules() const { return *schedules_; }

 private:
  std::shared_ptr<engine_parts> engine_;
  std::shared_ptr<schedule::environment> schedules_;
  std::vector<std::shared_ptr<const runtime::aggregate_type>> aggregates_;
  std::vector<domain_view> views_;
  std::vector<make_retention> retention_;
  std::vector<gate_declaration> gates_;
  std::vector<std::shared_ptr<runtime::event_handler>> handlers_;
};

}  // namespace bv::sagas
