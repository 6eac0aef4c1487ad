#pragma once

#include <doctest/doctest.h>

#include <condition_variable>
#include <mutex>
#include <vector>

#include "protocols/rpc/node_client.hpp"

namespace bv::rpc::test {

/// A node that answers no command until it is told to.
class held_node : public node_client, public runtime::gateway {
 public:
  const std::vector<const schema::aggregate_contract*>& aggregates() const override { return aggregates_; }
  const std::vector<const schema::query_contract*>& queries() const override { return queries_; }
  runtime::gateway& entities() override { return *this; }
  void ask_query(std::string_view, std::string_view, bytes, answer_handler<bytes> answer) override { answer(bytes()); }
  void history(const entity_key&, std::uint64_t, std::size_t,
               answer_handler<std::vector<runtime::logged_event>> answer) override {
    answer(std::vector<runtime::logged_event>());
  }
  std::shared_ptr<void> follow(follow_request, std::function<void(result<followed_events>)>) override {
    return nullptr;
  }
  void cluster(answer_handler<std::string> answer) override { answer(std::string("{}")); }

  void ask(runtime::command_request, runtime::receipt_handler answer) override {
    const std::lock_guard lock(guard_);
    waiting_.push_back(std::move(answer));
    changed_.notify_all();
  }
  void view(runtime::view_request, runtime::view_handler answer) override { answer(runtime::entity_view{1, state_}); }

  /// Once so many commands wait.
  void wait_for(std::size_t count) {
    std::unique_lock lock(guard_);
    REQUIRE(changed_.wait_for(lock, std::chrono::seconds(20), [&] { return waiting_.size() >= count; }));
  }
  void answer_all() {
    std::vector<runtime::receipt_handler> now;
    {
      const std::lock_guard lock(guard_);
      now.swap(waiting_);
    }
    for (auto& one : now) one(runtime::receipt{1, {}, false});
  }
  /// What every view gives.
  void show(bytes state) { state_ = std::move(state); }

 private:
  std::vector<const schema::aggregate_contract*> aggregates_;
  std::vector<const schema::query_contract*> queries_;
  bytes state_;
  std::mutex guard_;
  std::condition_variable changed_;
  std::vector<runtime::receipt_handler> waiting_;
};

}  // namespace bv::rpc::test
