// A partition's new owner starts at the acknowledged offset. The former owner learns of the change later, so for a
// while two nodes apply the same records.
#include "tools/connector_sim/source_topic.hpp"

#include <algorithm>
#include <map>

#include "base/assert.hpp"
#include "sim/plan/lots.hpp"
#include "tools/connector_sim/invariants.hpp"

namespace bv::connector_sim {
namespace {

constexpr std::uint32_t burst_records_max = 40;

}  // namespace

struct source_topic::member {
  struct claim {
    const partition* source = nullptr;
    std::int64_t next_offset = 0, confirmed_offset = 0;
  };

  std::unique_ptr<connector::inbound::consumer> consumer;
  std::shared_ptr<connector::incoming_control> control;
  std::function<void()> wake;
  std::map<connector::inbound::partition_id, claim> claims = {};  ///< as far as the node knows
};

class source_topic::member_task final : public connector::connector_task {
 public:
  member_task(source_topic& topic, std::shared_ptr<member> joined) : topic_(topic), member_(std::move(joined)) {}
  std::optional<timestamp> turn(timestamp now) override { return topic_.turn(*member_, now); }

 private:
  source_topic& topic_;
  const std::shared_ptr<member> member_;
};

source_topic::source_topic(const sim::workload_environment& env, source_table table)
    : env_(env), table_(std::move(table)), broker_(env, table_.id(), table_.faults), partitions_(table_.partitions) {}

void source_topic::produce() {
  const std::uint64_t total = std::uint64_t{table_.carts} * table_.records_per_cart;
  const auto burst = sim::lots::up_to(burst_records_max, broker_.random());
  const auto item = [](std::string_view sku, std::uint64_t quantity) {
    return std::string(R"({"sku":")").append(sku).append(R"(","quantity":)").append(std::to_string(quantity)) += '}';
  };
  for (const auto end = std::min(total, valid_produced_ + burst); valid_produced_ < end; ++valid_produced_) {
    const auto cart = static_cast<std::uint32_t>(valid_produced_ % table_.carts);
    const auto version = valid_produced_ / table_.carts + 1;
    if (sim::lots::happens(table_.invalid_percent, broker_.random())) {
      // The consumer rejects the first kind, and the cart the second.
      const auto payload = broker_.random().below(2) == 0 ? "{" : item("NO-SUCH-SKU", 1);
      invalid_.insert(append(cart, "setQuantity", payload).source_id);
    }
    append(cart, version == 1 ? "addItem" : "setQuantity", item(table_.name, 1 + version % 2))
        .headers.emplace_back("correlation-id", correlation_of(table_.cart(cart), version));
  }
  if (valid_produced_ == total) return;
  env_.in.time().after(env_.what.time.chaos * burst / static_cast<std::int64_t>(total), [this] { produce(); });
}

connector::inbound::record& source_topic::append(std::uint32_t cart, std::string_view command,
                                                 std::string_view payload) {
  const auto number = cart % partitions_.size();
  auto& target = partitions_[number];
  if (const auto owner = target.owner.lock()) owner->wake();
  auto& added = target.records.emplace_back();
  added.at.offset = static_cast<std::int64_t>(target.records.size() - 1);
  added.source_id = table_.id() + "/" + std::to_string(number) + "/" + std::to_string(added.at.offset);
  added.key = table_.cart(cart);
  added.body.append(R"({"command":")").append(command).append(R"(","payload":)").append(payload).append("}");
  return added;
}

std::unique_ptr<connector::connector_task> source_topic::join(const edge::guard& entities,
                                                              std::shared_ptr<connector::incoming_control> control,
                                                              std::uint64_t seed, const std::function<void()>& wake) {
  auto consumer = connector::inbound::consumer::make(
      entities, {.principal = "connector", .scopes = {"cart:manage:any"}, .window_records = table_.window},
      {.protocol = "simulated", .seed = seed, .wake = wake});
  BV_ASSERT(consumer, "the simulated connector may send commands to carts");
  auto joined = std::make_shared<member>(member{*std::move(consumer), std::move(control), wake});
  members_.push_back(joined);
  return std::make_unique<member_task>(*this, std::move(joined));
}

void source_topic::rebalance(duration interval) {
  std::erase_if(members_, [](const auto& joined) { return joined.expired(); });
  if (!broker_.is_up() || members_.empty()) return;
  const auto calls_per_second = static_cast<std::uint64_t>(std::chrono::seconds{1} / interval);
  for (auto& assigned : partitions_) {
    const bool moves = broker_.random().below(calls_per_second) == 0 && broker_.fault_occurs(table_.rebalance_percent);
    if (assigned.owner.expired() || moves) {
      revoke(assigned);
      const auto owner = members_[broker_.random().below(members_.size())].lock();
      assigned.owner = owner;
      assigned.assignment = ++last_assignment_;
      owner->claims[assigned.assignment] = {&assigned, assigned.acknowledged, assigned.acknowledged};
      broker_.note("assigns partition " + std::to_string(&assigned - partitions_.data()) + " from offset " +
                   std::to_string(assigned.acknowledged));
    }
    // Its owner may be waiting for the end of an outage.
    if (assigned.acknowledged < std::ssize(assigned.records)) assigned.owner.lock()->wake();
  }
}

void source_topic::revoke(partition& assigned) {
  broker_.after_latency([former = std::exchange(assigned.owner, {}), id = std::exchange(assigned.assignment, 0)] {
    const auto owner = former.lock();
    if (!owner) return;
    owner->consumer->revoke(id);
    owner->claims.erase(id);
    owner->wake();
  });
}

std::optional<timestamp> source_topic::turn(member& joined, timestamp now) {
  auto& consumer = *joined.consumer;
  consumer.set_paused(joined.control->paused());
  if (broker_.is_up()) fetch(joined);
  const auto progress = consumer.turn(now);
  for (const auto& letter : progress.dead_letters) store_dead_letter(letter);
  for (const auto at : progress.acknowledgeable)
    request(
        at, [at](partition& assigned) { assigned.acknowledged = std::max(assigned.acknowledged, at.offset + 1); },
        [at](member& owner) {
          auto& confirmed = owner.claims.at(at.partition).confirmed_offset;
          confirmed = std::max(confirmed, at.offset + 1);
          owner.consumer->confirm(at);
        });
  joined.control->update({consumer.totals().applied, consumer.totals().dead_letters}, consumer.problem());
  return progress.due;
}

void source_topic::fetch(member& joined) {
  std::int64_t unconfirmed = 0;
  for (auto& [id, claim] : joined.claims) {
    const auto& records = claim.source->records;
    while (claim.source->assignment == id && claim.next_offset < std::ssize(records) && joined.consumer->room() > 0) {
      auto fetched = records[static_cast<std::size_t>(claim.next_offset++)];
      fetched.at.partition = id;
      joined.consumer->add(std::move(fetched));
    }
    unconfirmed += claim.next_offset - claim.confirmed_offset;
  }
  if (unconfirmed > table_.window)
    env_.breach(window_bounded.name, "a node holds " + std::to_string(unconfirmed) + " unconfirmed records of " +
                                         table_.id() + ", but its window is " + std::to_string(table_.window));
}

void source_topic::store_dead_letter(const connector::inbound::dead_letter& letter) {
  const auto& id = letter.original.source_id;
  if (!invalid_.contains(id))
    env_.breach(records_applied_once.name, "the valid record " + id + " became a dead letter: " + letter.reason.code);
  const auto at = letter.original.at;
  request(
      at, [this, id](partition&) { dead_letters_.insert(id); },
      [at](member& owner) { owner.consumer->dead_letter_stored(at); });
}

void source_topic::request(position at, std::function<void(partition&)> effect, std::function<void(member&)> confirm) {
  broker_.after_latency([this, at, effect = std::move(effect), confirm = std::move(confirm)] {
    const auto assigned = std::ranges::find(partitions_, at.partition, &partition::assignment);
    if (assigned == partitions_.end()) return;
    if (!broker_.is_up() || broker_.loses_ack()) return revoke(*assigned);
    effect(*assigned);
    broker_.after_latency([at, confirm, requester = assigned->owner] {
      const auto owner = requester.lock();
      if (!owner || !owner->claims.contains(at.partition)) return;
      confirm(*owner);
      owner->wake();
    });
  });
}

bool source_topic::is_drained() const {
  return valid_produced_ == std::uint64_t{table_.carts} * table_.records_per_cart &&
         std::ranges::all_of(partitions_,
                             [](const partition& source) { return source.acknowledged == std::ssize(source.records); });
}

void source_topic::check_end() const {
  if (!is_drained()) return env_.breach(records_applied_once.name, table_.id() + " has not acknowledged all records");
  const auto lost = std::ranges::find_if(invalid_, [this](const auto& id) { return !dead_letters_.contains(id); });
  if (lost != invalid_.end())
    env_.breach(records_applied_once.name, "the invalid record " + *lost + " is not among the dead letters");
}

}  // namespace bv::connector_sim
