// One thread per node follows the changes of desired states. A change only marks its subscribers: each then reads the
// twin with its own permissions. A subscriber has at most one read per device waiting, so quick changes are merged.
#include <bitvelocity/adapter/log.hpp>
#include <bitvelocity/adapter/mqtt.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <deque>
#include <map>

#include "actors/devices/adapters/twin_topics.hpp"
#include "actors/devices/contracts/device.hpp"
#include "actors/devices/contracts/fleet.hpp"

namespace bv::mqtt {
namespace {

namespace device = devices::device;

/// In place of a device's ID in a filter.
constexpr std::string_view every_device = "+";
/// Far below a caller's share of a shard, so that a fleet that reconnects at once waits instead of being rejected.
constexpr std::size_t twin_reads_max = 256;
constexpr duration twin_retry_delay = std::chrono::milliseconds{500};

std::string desired_topic(std::string_view id) { return "devices/" + std::string(id) + "/twin/desired"; }

/// The second level of a filter that begins with `devices/`.
std::string_view device_in(std::string_view filter) {
  topic_levels levels(filter);
  return levels.next() == "devices" ? levels.next() : "";
}

struct twin_subscriber {
  struct progress {
    std::uint64_t sent_version = 0;
    bool reading = false;  ///< or waiting to be read
    bool changed = false;  ///< since that read was requested
  };
  edge::caller who;
  std::shared_ptr<feed> to;
  std::map<std::string, progress, std::less<>> devices = {};
};

/// Threads: any. No handler is called under its lock.
class delta_sender : public std::enable_shared_from_this<delta_sender> {
 public:
  using subscriber_ptr = std::shared_ptr<twin_subscriber>;

  explicit delta_sender(const edge::guard& entities) : entities_(entities) {}

  /// With `done`, it also reads the twin, and `done` gets the outcome.
  void add(std::string_view id, const subscriber_ptr& subscriber, completion done = {}) {
    std::unique_lock lock(guard_);
    const auto place = subscribers_.emplace(address_of(subscriber->who.tenant(), id), subscriber);
    if (done) enqueue({subscriber, std::string(id), std::move(done)});
    lock.unlock();
    // A feed reports its closing once, on the thread that adds subscribers.
    subscriber->to->on_change([weak = weak_from_this(), place, to = subscriber->to.get()] {
      const auto self = weak.lock();
      if (!self || !to->closed()) return;
      const std::lock_guard erase_lock(self->guard_);
      self->subscribers_.erase(place);
    });
    read_more(std::unique_lock(guard_));
  }

  void request(const subscriber_ptr& subscriber, std::string_view id) {
    std::unique_lock lock(guard_);
    enqueue({subscriber, std::string(id), {}});
    read_more(std::move(lock));
  }

  void on_change(const entity_key& entity) {
    std::vector<subscriber_ptr> concerned;
    {
      const std::lock_guard lock(guard_);
      for (const auto id : {entity.id(), every_device})
        for (auto [next, end] = subscribers_.equal_range(address_of(entity.tenant(), id)); next != end; ++next)
          concerned.push_back(next->second);
    }
    for (const auto& subscriber : concerned) request(subscriber, entity.id());
  }

  bool has_subscribers() {
    const std::lock_guard lock(guard_);
    return !subscribers_.empty();
  }

  void retry() {
    std::unique_lock lock(guard_);
    for (auto& job : std::exchange(failed_, {})) waiting_.push_back(std::move(job));
    read_more(std::move(lock));
  }

 private:
  struct read_job {
    subscriber_ptr subscriber;
    std::string id;
    completion done;
  };

  static std::string address_of(std::string_view tenant, std::string_view id) {
    return std::string(tenant).append("/").append(id);
  }

  void enqueue(read_job job) {
    auto& progress = job.subscriber->devices[job.id];
    progress.changed = std::exchange(progress.reading, true);
    if (!progress.changed) waiting_.push_back(std::move(job));
  }

  /// One thread at a time starts reads, so a response that arrives at once does not recurse.
  void read_more(std::unique_lock<std::mutex> lock) {
    if (std::exchange(starting_, true)) return;
    while (!waiting_.empty() && in_flight_ < twin_reads_max) {
      const auto job = std::move(waiting_.front());
      waiting_.pop_front();
      if (job.subscriber->to->closed() && !job.done) continue;
      ++in_flight_;
      lock.unlock();
      const auto& who = job.subscriber->who;
      entities_.view(
          who, {.entity = entity_key::trusted(who.tenant(), device::contract::reflection().name(), job.id)},
          [self = shared_from_this(), job](const result<runtime::entity_view>& seen) { self->on_read(job, seen); });
      lock.lock();
    }
    starting_ = false;
  }

  void on_read(read_job job, const result<runtime::entity_view>& seen) {
    device::state twin{};
    const auto outcome =
        verdict_of(seen.and_then([&](const auto& view) { return device::contract::decode(view.state, twin); }));
    if (job.done) std::exchange(job.done, {})(outcome.temporary ? verdict{} : outcome);
    std::unique_lock lock(guard_);
    auto& progress = job.subscriber->devices[job.id];
    const bool is_news = !twin.delta.empty() && twin.desired.version > progress.sent_version;
    lock.unlock();
    const bool sent = is_news && job.subscriber->to->offer(message_of(job.id, twin));
    lock.lock();
    --in_flight_;
    if (sent) progress.sent_version = twin.desired.version;
    if (outcome.temporary || is_news != sent)
      failed_.push_back(std::move(job));
    else if (std::exchange(progress.changed, false))
      waiting_.push_back(std::move(job));
    else
      progress.reading = false;
    read_more(std::move(lock));
  }

  static broker::message message_of(std::string_view id, const device::state& twin) {
    broker::message message{
        .topic = desired_topic(id),
        .payload = R"({"version":)" + std::to_string(twin.desired.version) + R"(,"delta":)" + twin.delta + "}",
        .qos = 1};
    append_property(message.properties, property::content_type, "application/json");
    return message;
  }

  const edge::guard& entities_;
  std::mutex guard_;
  std::multimap<std::string, subscriber_ptr, std::less<>> subscribers_;  ///< by TENANT/ID or TENANT/+
  std::deque<read_job> waiting_, failed_;
  std::size_t in_flight_ = 0;
  bool starting_ = false;
};

/// Requests the twin of each device that the subscriber may list.
void request_all(edge::door& door, const std::shared_ptr<delta_sender>& sender,
                 const delta_sender::subscriber_ptr& subscriber, std::optional<std::string> cursor, completion done) {
  const devices::fleet::list_bv_devices query{.limit = 200, .cursor = std::move(cursor)};
  door.query(subscriber->who, contract_of(query), encode(query), runtime::consistency::linearizable,
             [=, &door, done = std::move(done)](const result<bytes>& answer) {
               devices::fleet::bv_devices_page page{};
               const auto read = answer.and_then([&](const bytes& data) { return decode(data, page); });
               for (const auto& row : page.items) sender->request(subscriber, row.id);
               if (!read || !page.next_cursor) return done(verdict_of(read));
               request_all(door, sender, subscriber, page.next_cursor, done);
             });
}

class twin_deltas final : public topic_service {
 public:
  explicit twin_deltas(edge::door& door)
      : door_(door),
        follower_(
            door.log().events,
            [kinds = runtime::event_kinds::of(changes_)](const runtime::event_kinds& grown) {
              return kinds.may_share(grown);
            },
            [this] { return follow(); }) {}

  route source_of(std::string_view filter) const override {
    const auto id = device_in(filter);
    if (id.empty() || id == "#") return route::broker;
    const auto topic = desired_topic(id);
    if (filter == topic) return route::service;
    return id != every_device && matches(filter, topic) ? route::both : route::broker;
  }

  void start(const edge::caller& who, const broker::subscription& subscription, std::shared_ptr<feed> to,
             completion done) override {
    // A wider filter keeps its ordinary messages even if the caller may not read the twin.
    if (source_of(subscription.filter) == route::both) done = [all = std::move(done)](const verdict&) { all({}); };
    const auto id = device_in(subscription.filter);
    if (const auto key = entity_key::make(who.tenant(), "device", id); !key)
      return done({reason::topic_filter_invalid, describe(key.error())});
    follower_.wake();  // it also times the retries
    const auto subscriber = std::make_shared<twin_subscriber>(twin_subscriber{who, std::move(to)});
    if (id != every_device) return sender_->add(id, subscriber, std::move(done));
    sender_->add(id, subscriber);
    request_all(door_, sender_, subscriber, std::nullopt, std::move(done));
  }

  void on_server_stopped() override { follower_.stop(); }

 private:
  /// After an error the same events are read again, and the other shards continue.
  duration follow() {
    constexpr std::size_t page_size_bytes_max = std::size_t{256} << 10U;
    auto& log = door_.log().events;
    const auto ends = ends_of(log);
    if (!sender_->has_subscribers()) cursor_ = ends;  // a later subscriber reads the twin first
    bool more = false;
    for (storage::shard_id shard{0}; shard.value < ends.offsets.size(); shard = shard.next()) {
      auto& offset = cursor_.offsets[shard.value];
      if (offset >= ends.offsets[shard.value]) continue;
      const auto page = log.read(shard, offset, page_size_bytes_max, changes_);
      if (!page) continue;
      for (const auto& event : page->events) sender_->on_change(event.entity);
      offset = page->through;
      more = more || !page->at_end;
    }
    if (const auto now = std::chrono::steady_clock::now(); now >= retry_at_) {
      retry_at_ = now + twin_retry_delay;
      sender_->retry();
    }
    return more ? duration::zero() : twin_retry_delay;
  }

  edge::door& door_;
  const std::shared_ptr<delta_sender> sender_ = std::make_shared<delta_sender>(door_.entities());
  const std::vector<runtime::event_interest> changes_{
      runtime::interest_in<device::contract, device::registered, device::desired_changed>()};
  runtime::log_cursor cursor_ = ends_of(door_.log().events);
  std::chrono::steady_clock::time_point retry_at_;
  runtime::log_thread follower_;  ///< last, because its thread uses the other members
};

}  // namespace

std::unique_ptr<topic_service> make_twin_deltas(edge::door& door) { return std::make_unique<twin_deltas>(door); }

}  // namespace bv::mqtt
