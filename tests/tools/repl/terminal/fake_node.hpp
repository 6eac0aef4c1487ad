#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "protocols/rpc/node_client.hpp"
#include "tests/tools/repl/terminal/contracts.hpp"

namespace bv::repl::test {

/// A node that answers at once, with what a test has put here, and keeps what it was asked.
class fake_node final : public rpc::node_client, public runtime::gateway {
 public:
  struct told {
    result<runtime::receipt> receipt = runtime::receipt{.version = 1, .events = {0}};
    result<runtime::entity_view> view = runtime::entity_view{};
    result<bytes> answer = bytes();
    std::vector<runtime::logged_event> events;
    std::function<void()> while_asked;
    std::vector<runtime::command_request> commands;
    std::vector<std::string> queries;
    std::vector<bytes> parameters;
    std::vector<rpc::follow_request> followed;
    std::deque<error> breaks;  ///< how the next streams of events end
  };
  explicit fake_node(std::shared_ptr<told> with) : with_(std::move(with)) {}

  void host(const schema::aggregate_contract& type) { shop_.aggregates.push_back(&type); }
  const std::vector<const schema::aggregate_contract*>& aggregates() const override { return shop_.aggregates; }
  const std::vector<const schema::query_contract*>& queries() const override { return shop_.queries; }
  runtime::gateway& entities() override { return *this; }

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    with_->commands.push_back(std::move(request));
    if (with_->while_asked) with_->while_asked();
    answer(with_->receipt);
  }
  void view(runtime::view_request, runtime::view_handler answer) override { answer(with_->view); }
  void ask_query(std::string_view, std::string_view name, bytes parameters,
                 rpc::answer_handler<bytes> answer) override {
    with_->queries.emplace_back(name);
    with_->parameters.push_back(std::move(parameters));
    answer(with_->answer);
  }
  void history(const entity_key&, std::uint64_t, std::size_t,
               rpc::answer_handler<std::vector<runtime::logged_event>> answer) override {
    answer(with_->events);
  }
  /// Where the reader is, then all events in one piece, unless only what comes is wanted, then what `breaks` says.
  std::shared_ptr<void> follow(rpc::follow_request what,
                               std::function<void(result<rpc::followed_events>)> seen) override {
    const auto end = to_text(runtime::log_cursor{{storage::event_offset{with_->events.size()}}});
    const bool from_now_on = what.after.empty() && !with_->breaks.empty();
    seen(rpc::followed_events{{}, what.after.empty() ? end : what.after});
    if (!what.after.empty() || from_now_on) seen(rpc::followed_events{with_->events, end});
    with_->followed.push_back(std::move(what));
    if (!with_->breaks.empty()) {
      const auto why = with_->breaks.front();
      with_->breaks.pop_front();
      seen(failure(why));
    }
    return std::make_shared<int>();
  }
  void cluster(rpc::answer_handler<std::string> answer) override { answer("{}"); }

 private:
  shop_contracts shop_;
  const std::shared_ptr<told> with_;
};

}  // namespace bv::repl::test
