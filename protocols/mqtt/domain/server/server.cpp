#include "protocols/mqtt/domain/server/server.hpp"

#include <algorithm>

#include "base/hash.hpp"

namespace bv::mqtt {

server::server(server_environment env, server_counters& counts)
    : env_(std::move(env)), counts_(counts), random_(env_.seed) {
  runner_ = std::make_shared<const connection_handle::runner>(
      [this, post = env_.post](std::uint64_t id, connection_handle::job job) {
        post([this, id, job = std::move(job)] { run(id, job); });
      });
}

std::uint64_t server::add(connection& client) {
  ++last_id_;
  connections_[last_id_] = by_id_[last_id_] = &client;
  counts_.connections_open.set(connections_.size());
  return last_id_;
}

void server::remove(std::uint64_t id) {
  connections_.erase(id);
  by_id_.erase(id);
  counts_.connections_open.set(connections_.size());
}

void server::run(std::uint64_t id, const connection_handle::job& job) {
  const auto found = by_id_.find(id);
  if (found != by_id_.end() && !found->second->closed()) job(*found->second);
}

tenant_broker& server::broker_of(const std::string& tenant) {
  auto& broker = tenants_[tenant];
  if (!broker || broker->failed())
    broker = std::make_unique<tenant_broker>(env_, counts_, tenant, random_.next(),
                                             tenant_broker::hooks{[this] { schedule_flush(); },
                                                                  [this](std::string_view other) {
                                                                    if (!stopping_) broker_of(std::string(other));
                                                                  }});
  return *broker;
}

void server::with_broker(const std::string& tenant, std::function<void(tenant_broker*)> then) {
  if (stopping_) return then(nullptr);
  if (auto& broker = broker_of(tenant); broker.loaded()) return then(&broker);
  waiting_for_brokers_.emplace_back(tenant, std::move(then));
}

std::string server::make_client_id() { return "auto-" + to_hex({random_.next(), random_.next()}); }

void server::wake(std::uint64_t id) {
  awake_.push_back(id);
  schedule_flush();
}

/// Work that is ready runs before the flush, so one write and one batch carry the results of many reads.
void server::schedule_flush() {
  if (!std::exchange(flush_scheduled_, true)) env_.post([this] { flush(); });
}

void server::flush() {
  flush_scheduled_ = false;
  for (const auto id : std::exchange(awake_, {}))
    if (const auto found = by_id_.find(id); found != by_id_.end()) found->second->flush();
  for (const auto& [tenant, broker] : tenants_) broker->flush();
}

void server::on_forwarded(bytes_view data) {
  broker::forwarded_batch batch;
  if (!broker::decode(data, batch)) return;
  if (const auto found = tenants_.find(batch.tenant); found != tenants_.end())
    found->second->on_forwarded(std::move(batch));
}

void server::tick() {
  for (const auto& [tenant, broker] : tenants_) broker->tick();
  std::erase_if(tenants_, [](const auto& entry) { return entry.second->failed(); });
  if (!stopping_) broker_of(std::string(entity_key::default_tenant));  // its wills and limits need no client
  std::erase_if(waiting_for_brokers_, [this](const auto& waiting) {
    const auto found = tenants_.find(waiting.first);
    if (found != tenants_.end() && !found->second->loaded()) return false;
    waiting.second(found == tenants_.end() ? nullptr : found->second.get());
    return true;
  });
  measure();
  const auto now = env_.uptime();
  if (now - connections_checked_at_ < 3 * tick_interval) return;
  connections_checked_at_ = now;
  for (const auto& [id, client] : connections_) client->tick(now);
}

void server::measure() {
  std::size_t sessions = 0, retained = 0, state_bytes = 0, queue_bytes = 0, stored_queue_bytes = 0;
  for (const auto& [tenant, broker] : tenants_) {
    if (!broker->loaded()) continue;
    queue_bytes += broker->queue_bytes();
    for (const auto& link : broker->links()) {
      const auto& store = link->store();
      sessions += store.sessions().size() - store.companions().size();
      retained += store.retained().size();
      state_bytes = std::max(state_bytes, store.used_bytes());
      if (!store.rows()) continue;
      sessions += store.rows()->sessions;
      retained += store.rows()->retained;
      stored_queue_bytes += store.rows()->queued_bytes;
    }
  }
  counts_.sessions.set(sessions);
  counts_.retained.set(retained);
  counts_.state_bytes.set(state_bytes);
  counts_.queue_bytes.set(queue_bytes);
  counts_.stored_queue_bytes.set(stored_queue_bytes);
}

void server::shut_down() {
  stopping_ = true;
  for (const auto& [id, client] : connections_) client->close(reason::server_shutting_down, "the node is stopping");
}

void server::reject_connection(std::string_view address, std::string_view why) {
  counts_.connects_rejected.add();
  env_.on_client_error({}, address, why);
}

bool server::idle() const {
  return std::ranges::all_of(tenants_, [](const auto& entry) { return entry.second->idle(); });
}

}  // namespace bv::mqtt
