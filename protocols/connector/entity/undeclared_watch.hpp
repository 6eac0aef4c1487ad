#pragma once

#include <map>
#include <set>

#include "protocols/connector/delivery/inbox.hpp"
#include "protocols/connector/domain/contracts/bv_connectors.hpp"
#include "protocols/connector/entity/connector_task.hpp"
#include "runtime/query.hpp"

namespace bv::connector {

/// Asks the query ListBvConnectors.
result<connectors::bv_connectors::bv_connector_list> list_connectors(const runtime::query_handler& query);

/// Marks a connector as undeclared if this node leads its shard but does not have it in its config file. Nobody delivers
/// for such a connector, and retention must not wait for it forever.
class undeclared_watch final : public connector_task {
 public:
  /// `list` is the query ListBvConnectors, and must outlive it.
  undeclared_watch(const connector_host& host, const runtime::query_handler& list, std::set<std::string> declared,
                   std::function<void()> wake);
  ~undeclared_watch() override { responses_->close(); }

  std::optional<timestamp> turn(timestamp now) override;

 private:
  void list_all();
  void add(std::string_view id);
  void undeclare(const std::string& id);
  void restart_later();

  const connector_host& host_;
  const runtime::query_handler& list_;
  const std::set<std::string> declared_;
  const std::shared_ptr<inbox> responses_;
  timestamp now_, restart_at_;
  std::optional<runtime::log_cursor> followed_;  ///< nothing until the list is requested
  std::map<std::string, bool> others_;           ///< by ID: whether it was marked since this node began to lead
};

}  // namespace bv::connector
