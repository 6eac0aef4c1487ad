#pragma once

#include <atomic>
#include <condition_variable>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <thread>
#include <vector>

#include "include/bitvelocity/testing.hpp"
#include "protocols/rpc/node_client.hpp"
#include "runtime/entities/aggregate.hpp"

namespace bv::test {

/// A node without a runtime: real aggregates, in memory, one question
/// after the other on a thread of its own. Faults are put in by the tests.
class pretend_node final : public rpc::node_client, public runtime::gateway {
 public:
  pretend_node();
  ~pretend_node() override;

  std::unique_ptr<rpc::node_client> for_principal(std::string principal) const override;
  const std::vector<const schema::aggregate_contract*>& aggregates() const override { return contracts_; }
  const std::vector<const schema::query_contract*>& queries() const override { return queries_; }
  runtime::gateway& entities() override { return *this; }
  /// Who names nobody is "dev".
  void ask(runtime::command_request request, runtime::receipt_handler answer) override;
  void view(runtime::view_request request, runtime::view_handler answer) override;
  void ask_query(std::string_view tenant, std::string_view name, bytes parameters,
                 rpc::answer_handler<bytes> answer) override;
  void history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
               rpc::answer_handler<std::vector<runtime::logged_event>> answer) override;
  std::shared_ptr<void> follow(rpc::follow_request what,
                               std::function<void(result<rpc::followed_events>)> seen) override;
  void cluster(rpc::answer_handler<std::string> answer) override;

  /// The next commands are carried out, and answered so.
  void fail_answers(int count, error why);
  /// Nothing is answered until release(), as if the node hung.
  void hold();
  void release();
  /// Runs `what` on the node's thread, after what was asked before.
  void later(std::function<void()> what);
  /// Questions that are not answered yet.
  std::size_t waiting();

  std::atomic<int> commands = 0;  ///< that came, retries too
  std::atomic<int> views = 0;
  std::set<std::string> principals;  ///< of commands; look when nothing is under way
  std::string last_query;            ///< its parameters, as JSON, and who asked

 private:
  class somebody_else;
  struct entity {
    std::unique_ptr<runtime::entity_state> state;
    std::uint64_t version = 0;
    std::vector<runtime::logged_event> events;
    std::map<std::string, runtime::receipt> answered;
  };
  struct follower;

  entity& find(const entity_key& key);
  result<runtime::receipt> carry_out(const runtime::command_request& request);
  void run();

  std::vector<std::unique_ptr<runtime::aggregate_type>> types_;
  std::vector<const schema::aggregate_contract*> contracts_;
  std::vector<const schema::query_contract*> queries_;
  known_facts facts_;
  std::map<std::string, entity> entities_;
  std::uint64_t events_ = 0;
  std::vector<runtime::logged_event> log_;
  std::vector<std::weak_ptr<follower>> followers_;
  int failures_ = 0;
  error failure_;

  std::mutex mutex_;
  std::condition_variable changed_;
  std::deque<std::function<void()>> work_;
  bool held_ = false, ends_ = false;
  std::thread thread_;
};

}  // namespace bv::test
