#include "protocols/mqtt/domain/broker/partition_link.hpp"

#include "base/mutation.hpp"

namespace bv::mqtt {
namespace {

using namespace std::chrono_literals;

/// Without progress for this long, the node closes its connections, so that clients try another. It is shorter than
/// the lease minus the renewal interval: no client stays connected while its will is published.
constexpr duration stall_time_max = 8s, renewal_interval = 5s;
static_assert(stall_time_max + renewal_interval + 1s < lease_time);

constexpr std::size_t pending_bytes_max = std::size_t{4} << 20U;
/// What the node itself adds to one batch, for groups and for sessions each.
constexpr std::size_t proposal_bytes_max = std::size_t{256} << 10U;

}  // namespace

partition_link::partition_link(surroundings around, std::string_view tenant, std::uint16_t partition,
                               std::uint64_t seed, bool is_added)
    : around_(around),
      partition_(partition),
      entity_(entity_key::trusted(tenant, broker_type, partition_id(partition))),
      is_added_(is_added),
      callbacks_(around.env.post),
      writer_(around.env, entity_, seed),
      follower_(around.env, entity_, *this),
      renewed_at_(around.env.uptime()),
      progress_at_(renewed_at_) {}

bool partition_link::congested() const { return writer_.pending_bytes() >= pending_bytes_max; }

void partition_link::submit(broker::operation operation, ticket waiter) {
  // Otherwise the next node would look for a new partition's messages from the beginning of its shard.
  if (!std::exchange(has_submitted_, true) && partition_ != main_partition && !store_->rows())
    writer_.submit({0, 0, broker::checkpoint{first_number_of(partition_), queues().position.offset}});
  writer_.submit(std::move(operation), waiter);
}

void partition_link::move_to(std::uint64_t offset, std::size_t size_bytes, timestamp at) {
  queues().position = {offset, std::exchange(log_bytes_, log_bytes_ + size_bytes), at};
}

void partition_link::on_state(broker::state state) {
  move_to(0, 0, around_.env.clock.now());
  around_.queues.add_partition(partition_, store_.emplace(std::move(state)));
  replayed_through_ = store_->checkpoint().sequence;
  progress_at_ = around_.env.uptime();
}

void partition_link::on_earlier_event(const broker::applied& event, std::uint64_t offset, std::size_t size_bytes) {
  move_to(offset, size_bytes, event.at);
  for_each_message(event, [&](const broker::message& message, const message_origin& origin) {
    if (origin.sequence <= replayed_through_) return;
    if (origin.sequence > replayed_through_ + 1) lost_through_ = origin.sequence - 1;
    replayed_through_ = origin.sequence;
    around_.queues.replay(message, origin, is_added_);
  });
  progress_at_ = around_.env.uptime();
}

void partition_link::on_loaded(std::uint64_t offset) {
  loaded_ = true;
  move_to(offset, 0, around_.env.clock.now());
  queues().awaited.clear();
  if (replayed_through_ < store_->sequence()) lost_through_ = store_->sequence();
  // Before any client resumes such a session.
  if (!mutated("mqtt-gap-ignored")) enforce(queues_with_gap(*store_, lost_through_));
  // A new lease ends the node's earlier one. Any batch converts the state of an earlier release.
  if (store_->find_lease_of(around_.env.node) || (!store_->rows() && !store_->sessions().empty()))
    submit({0, 0, store_->checkpoint()});
  around_.broker.on_progress(*this);
}

void partition_link::on_event(broker::applied& event, std::uint64_t offset, std::size_t size_bytes) {
  move_to(offset, size_bytes, event.at);
  const bool is_own = writer_.is_in_flight(event.batch);
  sequence_before_operation_ = store_->sequence();
  results_ = 0;
  queues().own_lease = writer_.lease();
  around_.queues.pass_results_to(is_own ? this : nullptr);
  store_->apply(event, around_.queues);
  if (is_own) writer_.on_committed(results_);
  if (writer_.has_lease() && !store_->find_lease(writer_.lease())) writer_.on_lease_ended();
  stalled_ = stalled_ && !is_own;
  for (const auto& notice : event.notices) report(notice);
  around_.broker.on_progress(*this);
}

void partition_link::on_result(std::size_t operation, const operation_result& result) {
  ++results_;
  serve_wills(std::exchange(sequence_before_operation_, store_->sequence()), true);
  if (const auto waiter = writer_.ticket_of(operation); waiter.connection != 0)
    around_.broker.on_result(waiter, result);
}

void partition_link::report(const broker::notice& notice) {
  auto& counts = around_.counts;
  const auto warn = [&](counter& total, std::string_view message, std::string_view why) {
    total.add(notice.count);
    around_.env.warn(message, {}, std::string(why) + notice.name);
  };
  switch (notice.kind) {
    case broker::notice_kind::queue_full:
      return warn(counts.queue_drops, "a queue dropped its oldest messages",
                  "[mqtt] queue_bytes_max, for the filter or client ID ");
    case broker::notice_kind::queue_age:
      return warn(counts.queue_drops, "a queue dropped its oldest messages",
                  "[mqtt] queue_age_s_max, for the filter or client ID ");
    case broker::notice_kind::not_retained:
      return warn(counts.not_retained, "a message was delivered but not retained",
                  "its publisher's quota of 128 KiB, for the topic ");
    default: return counts.expired.add(notice.count);
  }
}

void partition_link::enforce(std::vector<limit_breach> breaches) {
  if (writer_.has_pending_remedies()) return;
  for (auto& breach : breaches) {
    const bool is_session = std::holds_alternative<broker::discard>(breach.remedy.action);
    if (is_session) around_.counts.sessions_discarded.add();
    around_.env.warn(is_session
                         ? "a session was ended because its queue exceeded a limit"
                         : "a shared subscription dropped its oldest messages because its queue exceeded a limit",
                     breach.name, breach.limit);
    submit(std::move(breach.remedy));
  }
}

/// The operations of groups are computed only while none of this node's are pending, so the backlogs show what is left.
void partition_link::flush() {
  if (!loaded_ || writer_.in_flight()) return;
  const auto& options = around_.env.options;
  queues().own_lease = writer_.lease();
  if (partition_ == main_partition && !writer_.has_pending_group_operations())
    for (auto& operation : dispatch_groups(around_.queues, proposal_bytes_max, options)) submit(std::move(operation));
  if (!queues().to_examine.empty() && writer_.pending_bytes() < 2 * pending_bytes_max)
    for (auto& operation :
         move_to_rows(around_.queues, partition_, proposal_bytes_max, options, around_.env.clock.now()))
      submit(std::move(operation));
  writer_.flush();
}

void partition_link::serve_wills(std::uint64_t after_sequence, bool in_order) {
  constexpr std::size_t wills_in_service_max = 4096;
  const auto& wills = store_->served_wills();
  for (auto next = wills.upper_bound(after_sequence); next != wills.end(); ++next) {
    const auto& [sequence, will] = *next;
    if (wills_in_service_.size() >= wills_in_service_max) return;
    if (!wills_in_service_.insert(sequence).second) continue;
    const auto served = [this, number = sequence](const verdict& outcome) {
      if (outcome.temporary) return void(wills_in_service_.erase(number));
      submit({0, 0, broker::confirm_will{number}});
      around_.broker.on_progress(*this);
    };
    around_.env.serve_will(entity_.tenant(), will, in_order, callbacks_.wrap(served));
  }
}

void partition_link::maintain(const broker::checkpoint& checkpoint) {
  std::erase_if(wills_in_service_, [&](std::uint64_t sequence) { return !store_->served_wills().contains(sequence); });
  serve_wills(0, false);
  // A node without clients lets its lease expire.
  const bool is_needed = queues().clients > 0 || should_advance(*store_, checkpoint, writer_.has_lease());
  const auto now = around_.env.uptime();
  if (now - renewed_at_ < renewal_interval || !is_needed || stalled_) return;
  renewed_at_ = now;
  submit({0, 0, checkpoint});
}

void partition_link::tick() {
  const bool is_overdue = (loaded_ ? writer_.waited() : around_.env.uptime() - progress_at_) > stall_time_max;
  if (is_overdue && !std::exchange(stalled_, true)) {
    const error why{error_kind::unavailable, "broker_unavailable",
                    "this node cannot write to the journal: " +
                        (writer_.last_error().empty() ? "it may have no majority" : writer_.last_error())};
    if (!loaded_ || partition_ == main_partition) return around_.broker.on_failure(why);
    around_.broker.on_stall(partition_, why);
  }
  follower_.tick();
  writer_.tick();
}

}  // namespace bv::mqtt
