#include "protocols/rpc/client/cluster_client.hpp"

#include <functional>
#include <utility>

namespace bv::rpc {
namespace {

constexpr std::chrono::seconds between_connection_attempts{2};

auto steady_now() { return std::chrono::steady_clock::now(); }  // tidy-allow: clock: as cluster_client::peer

}  // namespace

cluster_client::cluster_client(remote_options how, const std::map<std::string, std::string>& nodes)
    : how_(std::move(how)) {
  if (nodes.empty()) return;
  for (const auto& [name, address] : nodes) peers_[name].address = address;
  how_.on_leader = std::bind_front(&cluster_client::note_leader, this);
  connector_ = std::make_unique<edge::worker_pool>(1, nodes.size());
}

result<std::unique_ptr<cluster_client>> cluster_client::connect(const std::string& address, remote_options how,
                                                                const std::map<std::string, std::string>& nodes) {
  std::unique_ptr<cluster_client> made(new cluster_client(std::move(how), nodes));
  BV_ASSIGN(made->first_, remote_client::connect(address, made->how_));
  made->peers_.erase(made->first_->node_name());
  made->how_.on_news = {};
  return made;
}

/// The handlers of a client that is being destroyed still take the mutex, and those of a peer may use first_.
cluster_client::~cluster_client() {
  std::unique_lock lock(mutex_);
  auto connector = std::move(connector_);
  hints_.clear();
  lock.unlock();
  connector.reset();
  for (auto& [name, node] : peers_) node.client.reset();
  first_.reset();
}

void cluster_client::note_leader(const entity_key& entity, const std::string& name) {
  const std::lock_guard lock(mutex_);
  const auto found = peers_.find(name);
  if (found == peers_.end() || !connector_) {
    hints_.erase(entity);
    return;
  }
  auto& node = found->second;
  if (hints_.size() >= hints_max && !hints_.contains(entity)) hints_.erase(hints_.begin());
  hints_[entity] = &node;
  if (!node.client && !node.is_connecting && steady_now() >= node.next_attempt)
    node.is_connecting = connector_->run([this, &node] { connect_to(node); });
}

void cluster_client::connect_to(peer& node) {
  auto connected = remote_client::connect(node.address, how_);
  const std::lock_guard lock(mutex_);
  if (connected) node.client = *std::move(connected);
  node.is_connecting = false;
  node.next_attempt = steady_now() + between_connection_attempts;
}

remote_client* cluster_client::leader_of(const entity_key& entity) {
  const std::lock_guard lock(mutex_);
  const auto found = hints_.find(entity);
  return found == hints_.end() ? nullptr : found->second->client.get();
}

template <class Request, class Handler>
void cluster_client::send(void (runtime::gateway::*call)(Request, Handler), Request request, Handler answer) {
  auto* const leader = leader_of(request.entity);
  if (leader == nullptr) return (first_->entities().*call)(std::move(request), std::move(answer));
  (leader->entities().*call)(request, [this, call, request, answer = std::move(answer)](auto outcome) {
    if (outcome) return answer(std::move(outcome));
    const auto& why = outcome.error();
    if (why.kind == error_kind::unavailable || why.kind == error_kind::timeout) note_leader(request.entity, {});
    const bool was_sent = why.code != "node_unreachable";
    was_sent ? answer(std::move(outcome)) : (first_->entities().*call)(request, answer);
  });
}

void cluster_client::ask(runtime::command_request request, runtime::receipt_handler answer) {
  send(&runtime::gateway::ask, std::move(request), std::move(answer));
}

void cluster_client::view(runtime::view_request request, runtime::view_handler answer) {
  send(&runtime::gateway::view, std::move(request), std::move(answer));
}

}  // namespace bv::rpc
