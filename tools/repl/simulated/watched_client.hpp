#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/rpc/node_client.hpp"

namespace bv::repl {

/// A command that a session sent, or a state that it saw.
struct deed {
  std::chrono::steady_clock::time_point asked_at, answered_at;
  std::string principal;
  entity_key entity;
  bytes command = {};                 ///< Cap'n Proto message; empty: it looked at the state
  bytes state = {};                   ///< that it saw
  std::optional<error> refused = {};  ///< why nothing came of the command
};

/// A node, and whoever wants to know what it is asked. Questions
/// without a definite answer are not told. Threads: as the node's.
class watched_client final : public rpc::node_client, public runtime::gateway {
 public:
  using watcher = std::function<void(deed)>;

  /// `principal`: whose commands say nobody's name.
  watched_client(std::unique_ptr<rpc::node_client> node, std::string principal);

  /// From now on; empty: nobody. Threads: any; the watcher must not block.
  void watch(watcher who);

  [[nodiscard]] std::unique_ptr<rpc::node_client> for_principal(std::string principal) const override {
    return node_->for_principal(std::move(principal));
  }
  [[nodiscard]] const std::vector<const schema::aggregate_contract*>& aggregates() const override {
    return node_->aggregates();
  }
  [[nodiscard]] const std::vector<const schema::query_contract*>& queries() const override { return node_->queries(); }
  runtime::gateway& entities() override { return *this; }
  void ask_query(std::string_view tenant, std::string_view name, bytes parameters,
                 rpc::answer_handler<bytes> answer) override {
    node_->ask_query(tenant, name, std::move(parameters), std::move(answer));
  }
  void history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
               rpc::answer_handler<std::vector<runtime::logged_event>> answer) override {
    node_->history(entity, after_version, count_max, std::move(answer));
  }
  std::shared_ptr<void> follow(rpc::follow_request what,
                               std::function<void(result<rpc::followed_events>)> seen) override {
    return node_->follow(std::move(what), std::move(seen));
  }
  void cluster(rpc::answer_handler<std::string> answer) override { node_->cluster(std::move(answer)); }

  void ask(runtime::command_request request, runtime::receipt_handler answer) override;
  void view(runtime::view_request request, runtime::view_handler answer) override;

 private:
  [[nodiscard]] watcher watched() const;

  const std::string principal_;
  mutable std::mutex mutex_;
  watcher watcher_;
  const std::unique_ptr<rpc::node_client> node_;  // last: it answers until it is gone
};

}  // namespace bv::repl
