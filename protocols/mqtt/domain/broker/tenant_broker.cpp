#include "protocols/mqtt/domain/broker/tenant_broker.hpp"

#include <algorithm>

namespace bv::mqtt {
namespace {

constexpr duration maintenance_interval = std::chrono::milliseconds{500};

std::vector<std::uint64_t> sorted_keys(const std::unordered_map<std::uint64_t, broker_client*>& clients) {
  std::vector<std::uint64_t> keys;
  keys.reserve(clients.size());
  for (const auto& [connection, client] : clients) keys.push_back(connection);
  std::ranges::sort(keys);
  return keys;
}

}  // namespace

tenant_broker::tenant_broker(const server_environment& env, server_counters& counts, std::string_view tenant,
                             std::uint64_t seed, hooks host)
    : env_(env),
      counts_(counts),
      tenant_(tenant),
      host_(std::move(host)),
      random_(seed),
      queues_(env.options.park_delay),
      peers_(env, tenant_, queues_, links_),
      retained_(env, tenant, links_) {
  links_.reserve(partitions_max);  // links are added while others are being used
  add_link();
}

void tenant_broker::add_link() {
  const auto partition = static_cast<std::uint16_t>(links_.size());
  links_.push_back(std::make_unique<partition_link>(partition_link::surroundings{env_, counts_, queues_, *this},
                                                    tenant_, partition, random_.next(), was_loaded_));
}

bool tenant_broker::loaded() const {
  return std::ranges::all_of(links_, &partition_link::loaded) && links_.size() == store(main_partition).partitions();
}

bool tenant_broker::idle() const { return failed_ || std::ranges::all_of(links_, &partition_link::idle); }

void tenant_broker::join(std::uint64_t connection, broker_client& client) {
  clients_[connection] = &client;
  loaded() ? client.on_broker_loaded() : void(waiting_for_load_.insert(connection));
}

broker_client* tenant_broker::find_client(std::uint64_t connection) const {
  const auto found = clients_.find(connection);
  return found == clients_.end() ? nullptr : found->second;
}

void tenant_broker::submit(std::uint16_t partition, broker::operation operation, ticket waiter) {
  auto& link = *links_[partition];
  link.submit(std::move(operation), waiter);
  if (!link.in_flight()) host_.wake();
}

bool tenant_broker::congested(std::uint16_t partition, std::uint64_t connection) {
  const auto& link = *links_[partition];
  if (link.congested()) waiting_for_room_[&link].insert(connection);
  return link.congested();
}

void tenant_broker::on_progress(partition_link& link) {
  if (failed_) return;
  while (links_.size() < store(main_partition).partitions()) add_link();
  if ((!was_loaded_ || !waiting_for_load_.empty()) && loaded()) {
    if (!std::exchange(was_loaded_, true)) on_first_load();
    for (const auto connection : std::exchange(waiting_for_load_, {}))
      if (auto* const client = find_client(connection)) client->on_broker_loaded();
  }
  if (const auto waiting = link.congested() ? waiting_for_room_.end() : waiting_for_room_.find(&link);
      waiting != waiting_for_room_.end())
    for (const auto entry = waiting_for_room_.extract(waiting); const auto connection : entry.mapped())
      if (auto* const client = find_client(connection)) client->on_broker_room();
  peers_.advance();
  retained_.advance(false);
  host_.wake();
}

void tenant_broker::on_first_load() {
  maintain();  // before any client resumes a session that is over a limit
  const auto& main = store(main_partition);
  if (main.partitions() < env_.options.partitions && (main.epoch() > 0 || main.is_partitioned()))
    env_.warn(
        "[mqtt] partitions has no effect on a tenant that has had a session", {},
        "the tenant " + tenant_ + " has " + std::to_string(main.partitions()) + "; raise it with `bv mqtt partitions`");
}

void tenant_broker::on_result(const ticket& waiter, const operation_result& result) {
  if (auto* const client = find_client(waiter.connection)) return client->on_result(waiter, result);
  if (const auto* const session = result.opened)  // its client has left before the CONNACK
    submit(partition_of(session->number),
           {session->number, session->epoch, broker::close{true, session->expiry_seconds}});
}

void tenant_broker::on_failure(const error& why) {
  if (std::exchange(failed_, true)) return;
  if (!clients_.empty()) env_.warn("the broker is unavailable; closing its connections", {}, describe(why));
  for (const auto connection : sorted_keys(clients_)) find_client(connection)->on_broker_failed(why.message);
}

void tenant_broker::on_stall(std::uint16_t partition, const error& why) {
  env_.warn("a partition of the broker is unavailable; closing its connections", partition_id(partition),
            describe(why));
  for (const auto connection : sorted_keys(clients_))
    if (auto* const client = find_client(connection); client->uses(partition)) client->on_broker_failed(why.message);
}

void tenant_broker::route_now(const message_view& message, std::uint64_t sender, std::uint64_t after) {
  if (peers_.route(message, sender, after)) host_.wake();
}

void tenant_broker::confirm(completion done) {
  peers_.confirm(std::move(done));
  host_.wake();
}

void tenant_broker::on_forwarded(broker::forwarded_batch batch) {
  if (was_loaded_ && !failed_) peers_.receive(std::move(batch));
}

void tenant_broker::flush() {
  if (failed_) return;
  peers_.advance();  // a record's last events do not report progress
  peers_.flush();
  for (const auto& link : links_) link->flush();
}

void tenant_broker::maintain() {
  maintained_at_ = env_.uptime();
  auto survey = survey_queues(queues_, links_.size(), env_.options, env_.clock.now());
  queue_bytes_ = survey.memory_bytes;
  std::vector<std::vector<limit_breach>> breaches(links_.size());
  for (auto& breach : survey.breaches) breaches[partition_of(breach.remedy.session)].push_back(std::move(breach));
  if (!links_.front()->has_pending_remedies())
    for (auto& operation : end_orphans(queues_)) links_.front()->submit(std::move(operation));
  for (std::size_t partition = 0; partition < links_.size(); ++partition) {
    if (!links_[partition]->loaded()) continue;
    links_[partition]->enforce(std::move(breaches[partition]));
    links_[partition]->maintain(survey.checkpoints[partition]);
  }
  host_.wake();
}

void tenant_broker::tick() {
  for (std::size_t partition = 0; partition < links_.size() && !failed_; ++partition) links_[partition]->tick();
  if (failed_ || !was_loaded_) return;
  peers_.advance();
  retained_.advance(true);
  if (env_.uptime() - maintained_at_ >= maintenance_interval) maintain();
}

}  // namespace bv::mqtt
