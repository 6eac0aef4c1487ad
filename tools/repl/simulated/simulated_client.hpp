#pragma once

#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "protocols/edge/door/guard.hpp"
#include "protocols/rpc/node_client.hpp"
#include "sim/run/runner.hpp"

namespace bv::repl {

/// What is committed in a simulated world, for those who follow it. A cursor is the number of events before it.
class committed_events {
 public:
  void add(const sim::observed_record& record);
  std::shared_ptr<void> follow(rpc::follow_request what, std::function<void(result<rpc::followed_events>)> seen);

 private:
  struct follower {
    std::vector<runtime::event_interest> wanted;
    std::function<void(result<rpc::followed_events>)> seen;
  };
  void tell(const follower& who, std::size_t from) const;

  std::vector<runtime::logged_event> all_;
  std::list<std::weak_ptr<follower>> followers_;
};

/// All must outlive the clients.
struct simulated_place {
  const sim::plan& what;
  sim::runner& run;
  committed_events& events;
  const bool& over;  ///< after sim.finish()
};

/// The node of a simulated world that answers at the moment, for one
/// principal. An answer comes when the world's time passes. One thread.
class simulated_client final : public rpc::node_client, public runtime::gateway {
 public:
  simulated_client(simulated_place in, std::string principal);

  [[nodiscard]] std::unique_ptr<rpc::node_client> for_principal(std::string principal) const override;
  [[nodiscard]] const std::vector<const schema::aggregate_contract*>& aggregates() const override {
    return aggregates_;
  }
  [[nodiscard]] const std::vector<const schema::query_contract*>& queries() const override { return queries_; }
  runtime::gateway& entities() override { return *entities_; }
  void ask_query(std::string_view tenant, std::string_view name, bytes parameters,
                 rpc::answer_handler<bytes> answer) override;
  void history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
               rpc::answer_handler<std::vector<runtime::logged_event>> answer) override;
  std::shared_ptr<void> follow(rpc::follow_request what,
                               std::function<void(result<rpc::followed_events>)> seen) override;
  void cluster(rpc::answer_handler<std::string> answer) override;

  // The way that `entities_` checks.
  void ask(runtime::command_request request, runtime::receipt_handler answer) override;
  void view(runtime::view_request request, runtime::view_handler answer) override;

 private:
  /// Error `node_unreachable`: nobody answers.
  [[nodiscard]] result<sim::sim_node*> speaker() const;
  template <class T, class Send>
  void answer_in_time(std::function<void(result<T>)> answer, Send send);

  const simulated_place in_;
  const std::string principal_;
  std::vector<const schema::aggregate_contract*> aggregates_;
  std::vector<const schema::query_contract*> queries_;
  std::optional<edge::guard> door_;
  std::unique_ptr<runtime::gateway> entities_;
};

}  // namespace bv::repl
