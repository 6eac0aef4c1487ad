#include "protocols/mqtt/domain/server/tenant_broker.hpp"

#include <algorithm>

#include "base/mutation.hpp"

namespace bv::mqtt {
namespace {

using namespace std::chrono_literals;

/// Without progress for this long, the node closes its connections, so that clients try another. It is shorter than
/// the lease minus the renewal interval: no client stays connected while its will is published.
constexpr duration stall_time_max = 8s, renewal_interval = 5s, maintenance_interval = 500ms;
static_assert(stall_time_max + renewal_interval + maintenance_interval < lease_time);

constexpr std::size_t pending_bytes_max = std::size_t{4} << 20U;
/// The assignments that are added to one batch.
constexpr std::size_t proposal_bytes_max = std::size_t{256} << 10U;
/// With the largest message, a batch stays within the 64 KiB of an ephemeral message.
constexpr std::size_t forwarded_bytes_max = std::size_t{60} << 10U;

}  // namespace

/// Also passes the results of operations to the broker.
class tenant_broker::result_router final : public router {
 public:
  explicit result_router(tenant_broker& owner) : router(*owner.store_), owner_(owner) {}
  void on_result(std::size_t operation, const operation_result& result) override {
    owner_.on_result(operation, result);
  }

 private:
  tenant_broker& owner_;
};

tenant_broker::tenant_broker(const server_environment& env, server_counters& counts, std::string_view tenant,
                             std::uint64_t seed, std::function<void()> wake)
    : env_(env),
      counts_(counts),
      entity_(entity_key::trusted(tenant, broker_type, broker_id)),
      wake_(std::move(wake)),
      callbacks_(env.post),
      writer_(env, entity_, seed),
      follower_(env, entity_, *this),
      progress_at_(env.uptime()) {}

void tenant_broker::join(std::uint64_t connection, broker_client& client) {
  clients_[connection] = &client;
  if (loaded_) client.on_broker_loaded();
}

broker_client* tenant_broker::find_client(std::uint64_t connection) const {
  const auto found = clients_.find(connection);
  return found == clients_.end() ? nullptr : found->second;
}

void tenant_broker::submit(broker::operation operation, ticket waiter) {
  writer_.submit(std::move(operation), waiter);
  if (!writer_.in_flight()) wake_();
}

bool tenant_broker::congested(std::uint64_t connection) {
  if (writer_.pending_bytes() < pending_bytes_max) return false;
  waiting_for_room_.insert(connection);
  return true;
}

void tenant_broker::request_proposal(std::uint64_t connection) {
  if (proposers_.insert(connection).second) wake_();
}

void tenant_broker::on_state(broker::state state) {
  store_.emplace(std::move(state));
  queues_ = std::make_unique<result_router>(*this);
  replayed_through_ = store_->checkpoint().sequence;
  progress_at_ = env_.uptime();
}

void tenant_broker::on_earlier_event(const broker::applied& event, std::uint64_t offset, std::size_t size_bytes) {
  queues_->move_to({offset, std::exchange(log_bytes_, log_bytes_ + size_bytes)});
  for_each_message(event, [&](const broker::message& message, const message_origin& origin) {
    if (origin.sequence <= replayed_through_) return;
    if (origin.sequence > replayed_through_ + 1) lost_through_ = origin.sequence - 1;
    replayed_through_ = origin.sequence;
    queues_->replay(message, origin);
  });
  progress_at_ = env_.uptime();
}

void tenant_broker::on_loaded(std::uint64_t offset) {
  loaded_ = true;
  queues_->move_to({offset, log_bytes_});
  if (replayed_through_ < store_->sequence()) lost_through_ = store_->sequence();
  // Before any client resumes such a session.
  if (!mutated("mqtt-gap-ignored")) enforce(queues_with_gap(*store_, lost_through_));
  enforce(survey_queues(*queues_, *store_, env_.options, env_.clock.now()).breaches);
  if (store_->find_lease_of(env_.node)) submit({0, 0, store_->checkpoint()});  // a new lease ends the earlier one
  for (const auto& [connection, client] : std::map(clients_)) client->on_broker_loaded();
}

void tenant_broker::on_event(broker::applied& event, std::uint64_t offset, std::size_t size_bytes) {
  if (failed_) return;
  queues_->move_to({offset, std::exchange(log_bytes_, log_bytes_ + size_bytes)});
  own_event_ = writer_.is_in_flight(event.batch);
  sequence_before_operation_ = store_->sequence();
  store_->apply(event, *queues_);
  if (own_event_) writer_.on_committed();
  if (writer_.has_lease() && !store_->find_lease(writer_.lease())) writer_.on_lease_ended();
  if (writer_.pending_bytes() < pending_bytes_max)
    for (const auto connection : std::exchange(waiting_for_room_, {}))
      if (auto* const client = find_client(connection)) client->on_broker_room();
  wake_();
}

void tenant_broker::on_result(std::size_t operation, const operation_result& result) {
  if (own_event_) serve_wills(std::exchange(sequence_before_operation_, store_->sequence()), true);
  const auto waiter = own_event_ ? writer_.ticket_of(operation) : ticket{};
  if (waiter.connection == 0) return;
  if (auto* const client = find_client(waiter.connection)) return client->on_result(waiter, result);
  if (const auto* const session = result.opened)  // its client has left before the CONNACK
    submit({session->number, session->epoch, broker::close{true, session->expiry_seconds}});
}

void tenant_broker::on_failure(const error& why) {
  failed_ = true;
  if (!clients_.empty()) env_.warn("the broker is unavailable; closing its connections", {}, describe(why));
  for (const auto& [connection, client] : std::map(clients_)) client->on_broker_failed(why.message);
}

void tenant_broker::route_now(const message_view& message, std::uint64_t sender) {
  struct routing {
    const message_view& message;
    std::uint64_t sender, number;
  } const current{message, sender, ++routed_};
  const router::remote_handler forward = [this, &current](const broker::session& session, std::string_view group) {
    if (session.lease == writer_.lease()) return;
    const auto& node = store_->find_lease(session.lease)->node;
    auto& out = outgoing_[node];
    if (group.empty() && std::exchange(out.last_message, current.number) == current.number) return;
    broker::forwarded copy{copy_of(current.message), current.sender, session.number, std::string(group)};
    const auto size = size_bytes(copy.message) + group.size();
    if (out.size_bytes + size > forwarded_bytes_max) send_forwarded(node);
    out.size_bytes += size;
    out.batch.messages.push_back(std::move(copy));
    wake_();
  };
  queues_->route_now(message, sender, &forward);
}

void tenant_broker::send_forwarded(const std::string& node) {
  auto& out = outgoing_[node];
  if (std::exchange(out.size_bytes, 0) == 0) return;
  out.batch.tenant = entity_.tenant();
  env_.forward(node, broker::encode(out.batch));
  out.batch.messages.clear();
}

void tenant_broker::on_forwarded(const broker::forwarded_batch& batch) {
  if (!loaded_) return;
  for (const auto& each : batch.messages)
    if (each.group.empty())
      queues_->route_now(view_of(each.message), each.sender, nullptr);
    else
      queues_->send_to_member(view_of(each.message), each.member, each.group);
}

/// Assignments are computed only while none of this node's are pending, so the queues show what is unassigned.
void tenant_broker::propose() {
  if (!writer_.has_lease() || writer_.has_pending_assignments()) return;
  for (auto& operation : dispatch_groups(*queues_, *store_, writer_.lease(), proposal_bytes_max, env_.options))
    writer_.submit(std::move(operation));
  // Connections take turns, because one batch may not have room for all.
  const auto bytes_max = writer_.pending_bytes() + proposal_bytes_max;
  while (!proposers_.empty() && writer_.pending_bytes() < bytes_max) {
    auto next = proposers_.upper_bound(last_proposer_);
    last_proposer_ = proposers_.extract(next == proposers_.end() ? proposers_.begin() : next).value();
    if (auto* const client = find_client(last_proposer_)) client->propose_deliveries(proposal_bytes_max);
  }
}

void tenant_broker::flush() {
  if (!loaded_ || failed_) return;
  for (const auto& [node, out] : outgoing_) send_forwarded(node);
  if (writer_.in_flight()) return;
  propose();
  writer_.flush();
}

void tenant_broker::enforce(std::vector<limit_breach> breaches) {
  for (auto& breach : breaches) {
    const bool is_session = std::holds_alternative<broker::discard>(breach.remedy.action);
    if (is_session) counts_.sessions_discarded.add();
    env_.warn(is_session ? "a session was ended because its queue exceeded a limit"
                         : "a shared subscription dropped its oldest messages because its queue exceeded a limit",
              breach.name, breach.limit);
    submit(std::move(breach.remedy));
  }
}

void tenant_broker::serve_wills(std::uint64_t after_sequence, bool in_order) {
  constexpr std::size_t wills_in_service_max = 4096;
  const auto& wills = store_->served_wills();
  for (auto next = wills.upper_bound(after_sequence); next != wills.end(); ++next) {
    const auto& [sequence, will] = *next;
    if (wills_in_service_.size() >= wills_in_service_max) return;
    if (!wills_in_service_.insert(sequence).second) continue;
    const auto served = [this, number = sequence](const verdict& outcome) {
      if (outcome.temporary)
        wills_in_service_.erase(number);
      else
        submit({0, 0, broker::confirm_will{number}});
    };
    env_.serve_will(entity_.tenant(), will, in_order, callbacks_.wrap(served));
  }
}

void tenant_broker::maintain(duration now) {
  std::erase_if(wills_in_service_, [&](std::uint64_t sequence) { return !store_->served_wills().contains(sequence); });
  serve_wills(0, false);
  maintained_at_ = now;
  auto survey = survey_queues(*queues_, *store_, env_.options, env_.clock.now());
  queue_bytes_ = survey.memory_bytes;
  if (!writer_.has_pending_remedies()) enforce(std::move(survey.breaches));
  // A checkpoint also renews the lease. A node without clients lets its lease expire.
  const bool behind = should_advance(*store_, survey.checkpoint, writer_.has_lease());
  if (now - renewed_at_ < renewal_interval || (clients_.empty() && !behind)) return;
  renewed_at_ = now;
  submit({0, 0, survey.checkpoint});
}

void tenant_broker::tick() {
  if (failed_) return;
  const auto now = env_.uptime();
  if (loaded_ ? writer_.waited() > stall_time_max : now - progress_at_ > stall_time_max)
    return on_failure({error_kind::unavailable, "broker_unavailable",
                       "this node cannot write to the journal: " +
                           (writer_.last_error().empty() ? "it may have no majority" : writer_.last_error())});
  follower_.tick();
  writer_.tick();
  if (loaded_ && now - maintained_at_ >= maintenance_interval) maintain(now);
}

}  // namespace bv::mqtt
