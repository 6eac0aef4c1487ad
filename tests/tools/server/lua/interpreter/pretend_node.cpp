#include "tests/tools/server/lua/interpreter/pretend_node.hpp"

#include <algorithm>

#include "actors/shop/commerce/commerce.hpp"
#include "actors/shop/commerce/contracts/orders_by_customer.hpp"
#include "actors/shop/commerce/views/stock_view.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/sagas/saga_list.hpp"

namespace bv::test {

struct pretend_node::follower {
  std::vector<runtime::event_interest> wanted;
  std::function<void(result<rpc::followed_events>)> seen;
};

/// Says who asks.
class pretend_node::somebody_else final : public rpc::node_client {
 public:
  somebody_else(pretend_node& node, std::string principal) : node_(node), principal_(std::move(principal)) {}
  const std::vector<const schema::aggregate_contract*>& aggregates() const override { return node_.aggregates(); }
  const std::vector<const schema::query_contract*>& queries() const override { return node_.queries(); }
  runtime::gateway& entities() override { return node_; }
  void ask_query(std::string_view tenant, std::string_view name, bytes parameters,
                 rpc::answer_handler<bytes> answer) override {
    node_.ask_query(tenant, name, std::move(parameters), [this, answer = std::move(answer)](result<bytes> found) {
      node_.last_query += principal_;
      answer(std::move(found));
    });
  }
  void history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
               rpc::answer_handler<std::vector<runtime::logged_event>> answer) override {
    node_.history(entity, after_version, count_max, std::move(answer));
  }
  std::shared_ptr<void> follow(rpc::follow_request what,
                               std::function<void(result<rpc::followed_events>)> seen) override {
    return node_.follow(std::move(what), std::move(seen));
  }
  void cluster(rpc::answer_handler<std::string> answer) override { node_.cluster(std::move(answer)); }

 private:
  pretend_node& node_;
  const std::string principal_;
};

std::unique_ptr<rpc::node_client> pretend_node::for_principal(std::string principal) const {
  if (principal == "nobody") return nullptr;
  return std::make_unique<somebody_else>(const_cast<pretend_node&>(*this), std::move(principal));
}

pretend_node::pretend_node() : types_(commerce::aggregates()) {
  for (const auto& one : types_) contracts_.push_back(&one->contract());
  std::ranges::sort(contracts_, {}, [](const auto* one) { return one->name(); });
  queries_ = {&contract_of(sagas::saga_list::list_sagas{}), &contract_of(commerce::orders_by_customer::my_orders{})};
  for (const std::string sku : {"MUG-1", "PEN-1"}) {
    const commerce::stock_view::stock_row row{sku, "p-" + sku, sku, {12'50, "USD"}, 100, 0, 0, false, true};
    facts_.put("stock_view", commerce::stock_key("default", sku), commerce::stock_view::encode(row));
  }
  thread_ = std::thread([this] { run(); });
}

pretend_node::~pretend_node() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

void pretend_node::run() {
  std::unique_lock lock(mutex_);
  while (true) {
    changed_.wait(lock, [this] { return ends_ || (!held_ && !work_.empty()); });
    if (ends_) return;
    auto next = std::move(work_.front());
    work_.pop_front();
    lock.unlock();
    next();
    next = {};
    lock.lock();
  }
}

void pretend_node::later(std::function<void()> what) {
  {
    const std::lock_guard lock(mutex_);
    work_.push_back(std::move(what));
  }
  changed_.notify_all();
}

std::size_t pretend_node::waiting() {
  const std::lock_guard lock(mutex_);
  return work_.size();
}

void pretend_node::hold() {
  const std::lock_guard lock(mutex_);
  held_ = true;
}

void pretend_node::release() {
  {
    const std::lock_guard lock(mutex_);
    held_ = false;
  }
  changed_.notify_all();
}

void pretend_node::fail_answers(int count, error why) {
  failures_ = count;
  failure_ = std::move(why);
}

pretend_node::entity& pretend_node::find(const entity_key& key) {
  auto& found = entities_[key.text()];
  if (!found.state)
    for (const auto& type : types_)
      if (type->contract().name() == key.type()) found.state = type->create();
  return found;
}

result<runtime::receipt> pretend_node::carry_out(const runtime::command_request& request) {
  principals.insert(request.from.principal);
  auto& of = find(request.entity);
  if (const auto known = of.answered.find(request.command_id); known != of.answered.end()) {
    auto again = known->second;
    again.repeated = true;
    return again;
  }
  const auto type = std::ranges::find(types_, request.entity.type(),
                                      [](const auto& one) { return std::string_view(one->contract().name()); });
  const runtime::context about{start, request.entity, of.version, request.from.principal, request.command_id,
                               1,     facts_};
  BV_ASSIGN(const auto happened, (*type)->handle(*of.state, request.command, about));
  runtime::receipt told;
  rpc::followed_events fresh;
  for (const auto& one : happened) {
    runtime::logged_event logged;
    logged.offset = storage::event_offset{++events_};
    logged.entity = request.entity;
    logged.version = ++of.version;
    logged.ordinal = one.ordinal;
    logged.payload = one.payload;
    logged.at = start;
    logged.principal = request.from.principal;
    of.events.push_back(logged);
    log_.push_back(logged);
    fresh.events.push_back(std::move(logged));
    told.events.push_back(one.ordinal);
  }
  fresh.cursor = std::to_string(events_);
  told.version = of.version;
  of.answered[request.command_id] = told;
  for (const auto& each : followers_) {
    const auto follower = each.lock();
    if (!follower) continue;
    auto wanted = fresh;
    std::erase_if(wanted.events,
                  [&](const auto& one) { return !runtime::wanted(follower->wanted, one.entity.type(), one.ordinal); });
    follower->seen(std::move(wanted));
  }
  return told;
}

void pretend_node::ask(runtime::command_request request, runtime::receipt_handler answer) {
  if (request.from.principal.empty()) request.from.principal = "dev";
  later([this, request = std::move(request), answer = std::move(answer)] {
    ++commands;
    auto outcome = carry_out(request);
    if (failures_ > 0) {
      --failures_;
      return answer(failure(failure_));
    }
    answer(std::move(outcome));
  });
}

void pretend_node::view(runtime::view_request request, runtime::view_handler answer) {
  later([this, request = std::move(request), answer = std::move(answer)] {
    ++views;
    auto& of = find(request.entity);
    const auto type = std::ranges::find(types_, request.entity.type(),
                                        [](const auto& one) { return std::string_view(one->contract().name()); });
    answer(runtime::entity_view{of.version, (*type)->encode(*of.state)});
  });
}

/// The same answer to each query: one page without rows, or with one saga.
void pretend_node::ask_query(std::string_view, std::string_view name, bytes parameters,
                             rpc::answer_handler<bytes> answer) {
  const auto found = std::ranges::find(queries_, name, [](const auto* one) { return std::string_view(one->name()); });
  later([this, of = *found, parameters = std::move(parameters), answer = std::move(answer)] {
    last_query = *schema::to_json(of->parameters(), parameters);
    answer(schema::to_message(
        of->answer(), of->name() == "ListSagas" ? R"({"items": [{"id": "checkout-1", "status": "running"}]})" : "{}"));
  });
}

void pretend_node::history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
                           rpc::answer_handler<std::vector<runtime::logged_event>> answer) {
  later([this, entity, after_version, count_max, answer = std::move(answer)] {
    std::vector<runtime::logged_event> found;
    for (const auto& one : find(entity).events)
      if (one.version > after_version && found.size() < count_max) found.push_back(one);
    answer(std::move(found));
  });
}

std::shared_ptr<void> pretend_node::follow(rpc::follow_request what,
                                           std::function<void(result<rpc::followed_events>)> seen) {
  auto made = std::make_shared<follower>(follower{std::move(what.wanted), std::move(seen)});
  later([this, weak = std::weak_ptr(made), after = what.after] {
    followers_.push_back(weak);
    const auto there = weak.lock();
    if (!there) return;
    rpc::followed_events missed{{}, std::to_string(events_)};
    for (auto i = after.empty() ? log_.size() : std::stoul(after); i < log_.size(); ++i)
      if (runtime::wanted(there->wanted, log_[i].entity.type(), log_[i].ordinal)) missed.events.push_back(log_[i]);
    there->seen(std::move(missed));
  });
  return made;
}

void pretend_node::cluster(rpc::answer_handler<std::string> answer) {
  later([answer = std::move(answer)] {
    answer(std::string(R"({"nodes": [{"name": "a"}, {"name": "b"}], "shards": []})"));
  });
}

}  // namespace bv::test
