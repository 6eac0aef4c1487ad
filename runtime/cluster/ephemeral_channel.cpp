// A subscription is stored and announced as a filter: its prefix, or its topic followed by a zero byte. Topics contain
// no zero byte, so one rule covers both kinds: a filter matches if it is a prefix of the topic's own filter.
#include "runtime/cluster/ephemeral_channel.hpp"

#include <algorithm>
#include <atomic>
#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/schema/cluster/frames.hpp"

namespace bv::runtime {
namespace {

constexpr std::size_t filters_per_frame_max = 1024;

std::string exact_filter(std::string_view topic) { return std::string(topic) + '\0'; }

result<void> check_topic_prefix(std::string_view prefix) {
  if (prefix.size() > ephemeral_channel::topic_bytes_max)
    return failure(error_kind::invalid, "bad_topic",
                   "the topic has " + std::to_string(prefix.size()) + " bytes; the limit is " +
                       std::to_string(ephemeral_channel::topic_bytes_max));
  if (prefix.find('\0') != std::string_view::npos)
    return failure(error_kind::invalid, "bad_topic", "the topic contains a zero byte");
  return {};
}

result<void> check_whole_topic(std::string_view topic) {
  if (topic.empty()) return failure(error_kind::invalid, "bad_topic", "the topic is empty");
  return check_topic_prefix(topic);
}

result<void> check_ephemeral_message(std::string_view topic, bytes_view payload) {
  BV_TRY(check_whole_topic(topic));
  if (payload.size() <= ephemeral_channel::payload_bytes_max) return {};
  return failure(error_kind::too_large, "payload_too_large",
                 "the payload has " + std::to_string(payload.size()) + " bytes; the limit is " +
                     std::to_string(ephemeral_channel::payload_bytes_max));
}

/// Visits the entries whose key is a prefix of `text`. Each step shortens `text`, so it takes at most one lookup per
/// byte, however many entries there are.
template <class Map, class Visitor>
void visit_prefixes(const Map& entries, std::string_view text, Visitor visit) {
  for (auto entry = entries.upper_bound(text); entry != entries.begin(); entry = entries.upper_bound(text)) {
    const std::string_view key = (--entry)->first;
    if (!text.starts_with(key)) {
      text = {text.begin(), std::ranges::mismatch(text, key).in1};
      continue;
    }
    visit(entry->second);
    if (key.empty()) return;
    text = text.substr(0, key.size() - 1);
  }
}

}  // namespace

struct ephemeral_channel::state : std::enable_shared_from_this<state> {
  struct subscriber {
    handler on_message;
    std::atomic<bool> active{true};
  };
  using subscriber_list = std::vector<std::shared_ptr<subscriber>>;

  explicit state(interconnect* links) : net(links) {}

  result<subscription> add(std::string filter, handler on_message);
  void remove(const std::string& filter, std::uint64_t id);
  void deliver(const subscriber_list& recipients, std::string_view topic, bytes_view payload);
  // These need the mutex.
  [[nodiscard]] subscriber_list matching(std::string_view filter) const;
  void forward(std::string_view filter, std::string_view topic, bytes_view payload);
  void announce(frames::interest change);
  [[nodiscard]] bool announce_all(node_id peer);

  /// Held while frames are sent, so that announcements leave in the order of the changes. Never held during a handler.
  std::mutex mutex;
  interconnect* net;
  std::map<std::string, std::map<std::uint64_t, std::shared_ptr<subscriber>>, std::less<>> local;  ///< by filter, id
  std::uint64_t last_id = 0;
  std::map<std::string, std::set<node_id>, std::less<>> remote;  ///< the interested nodes, by filter
  std::map<node_id, bool> in_sync;  ///< of linked nodes: whether the link accepted every announcement
  counter published, sent, delivered, dropped;
  std::size_t subscriptions = 0;
};

result<ephemeral_channel::subscription> ephemeral_channel::state::add(std::string filter, handler on_message) {
  const auto added = std::make_shared<subscriber>();
  added->on_message = std::move(on_message);
  const std::lock_guard lock(mutex);
  if (subscriptions == subscriptions_max)
    return failure(error_kind::overloaded, "too_many_subscriptions",
                   "this node has reached its limit of " + std::to_string(subscriptions_max) + " topic subscriptions");
  ++subscriptions;
  auto& subscribers = local[filter];
  subscribers.emplace(++last_id, added);
  if (subscribers.size() == 1) announce({.added = {filter}});
  // The deleter shares the subscriber, so the handler is never destroyed under the mutex.
  return subscription(added.get(), [channel = weak_from_this(), added, filter, id = last_id](const void*) {
    added->active = false;
    if (const auto alive = channel.lock()) alive->remove(filter, id);
  });
}

void ephemeral_channel::state::remove(const std::string& filter, std::uint64_t id) {
  const std::lock_guard lock(mutex);
  --subscriptions;
  const auto entry = local.find(filter);
  entry->second.erase(id);
  if (!entry->second.empty()) return;
  local.erase(entry);
  announce({.removed = {filter}});
}

ephemeral_channel::state::subscriber_list ephemeral_channel::state::matching(std::string_view filter) const {
  subscriber_list found;
  visit_prefixes(local, filter, [&](const auto& subscribers) {
    for (const auto& [id, match] : subscribers) found.push_back(match);
  });
  return found;
}

void ephemeral_channel::state::deliver(const subscriber_list& recipients, std::string_view topic, bytes_view payload) {
  for (const auto& recipient : recipients) {
    if (!recipient->active) continue;
    delivered.add();
    recipient->on_message(topic, payload);
  }
}

void ephemeral_channel::state::forward(std::string_view filter, std::string_view topic, bytes_view payload) {
  std::set<node_id> peers;
  visit_prefixes(remote, filter, [&](const auto& nodes) { peers.insert(nodes.begin(), nodes.end()); });
  if (peers.empty()) return;
  const auto frame = frames::encode(frames::frame{0, frames::ephemeral{bytes(topic), bytes(payload)}});
  for (const auto peer : peers) (net->send_ephemeral(peer, frame) ? sent : dropped).add();
}

void ephemeral_channel::state::announce(frames::interest change) {
  if (in_sync.empty()) return;
  const auto frame = frames::encode(frames::frame{0, std::move(change)});
  for (auto& [peer, current] : in_sync) current = current && net->send(peer, frame);
}

bool ephemeral_channel::state::announce_all(node_id peer) {
  // Every version that links over CAF knows these frames. The feature level does not tell: level 6 predates them.
  if (net->transport(peer) != "caf") return false;
  auto next = local.begin();
  do {
    frames::interest part{.reset = next == local.begin()};
    for (; next != local.end() && part.added.size() < filters_per_frame_max; ++next) part.added.push_back(next->first);
    if (!net->send(peer, frames::encode(frames::frame{0, std::move(part)}))) return false;
  } while (next != local.end());
  return true;
}

ephemeral_channel::ephemeral_channel(interconnect* net) : state_(std::make_shared<state>(net)) {}

/// A subscription that is ending on another thread may keep the state alive. It must not use the network any more.
ephemeral_channel::~ephemeral_channel() {
  const std::lock_guard lock(state_->mutex);
  state_->in_sync.clear();
}

result<void> ephemeral_channel::publish(std::string_view topic, bytes_view payload) {
  BV_TRY(check_ephemeral_message(topic, payload));
  state_->published.add();
  const auto filter = exact_filter(topic);
  std::unique_lock lock(state_->mutex);
  state_->forward(filter, topic, payload);
  const auto recipients = state_->matching(filter);
  lock.unlock();
  state_->deliver(recipients, topic, payload);
  return {};
}

result<ephemeral_channel::subscription> ephemeral_channel::subscribe(std::string_view topic, handler on_message) {
  BV_TRY(check_whole_topic(topic));
  return state_->add(exact_filter(topic), std::move(on_message));
}

result<ephemeral_channel::subscription> ephemeral_channel::subscribe_prefix(std::string_view prefix,
                                                                            handler on_message) {
  BV_TRY(check_topic_prefix(prefix));
  return state_->add(std::string(prefix), std::move(on_message));
}

ephemeral_counts ephemeral_channel::counts() const {
  const std::lock_guard lock(state_->mutex);
  return {.published = state_->published.value(),
          .sent = state_->sent.value(),
          .delivered = state_->delivered.value(),
          .dropped = state_->dropped.value(),
          .subscriptions = state_->subscriptions};
}

void ephemeral_channel::on_link_up(node_id peer) {
  const std::lock_guard lock(state_->mutex);
  state_->in_sync[peer] = state_->announce_all(peer);
}

void ephemeral_channel::on_link_down(node_id peer) {
  on_frame(peer, {.reset = true});
  const std::lock_guard lock(state_->mutex);
  state_->in_sync.erase(peer);
}

void ephemeral_channel::on_frame(node_id from, const frames::interest& change) {
  const std::lock_guard lock(state_->mutex);
  auto& remote = state_->remote;
  const auto withdraw = [&](auto entry) {
    entry->second.erase(from);
    return entry->second.empty() ? remote.erase(entry) : std::next(entry);
  };
  if (change.reset)
    for (auto entry = remote.begin(); entry != remote.end();) entry = withdraw(entry);
  for (const auto& filter : change.removed)
    if (const auto entry = remote.find(filter); entry != remote.end()) withdraw(entry);
  for (const auto& filter : change.added) remote[filter].insert(from);
}

void ephemeral_channel::on_frame(const frames::ephemeral& message) {
  if (!check_ephemeral_message(message.topic, message.payload)) return state_->dropped.add();
  std::unique_lock lock(state_->mutex);
  const auto recipients = state_->matching(exact_filter(message.topic));
  lock.unlock();
  state_->deliver(recipients, message.topic, message.payload);
}

void ephemeral_channel::repair_interest() {
  const std::lock_guard lock(state_->mutex);
  for (auto& [peer, current] : state_->in_sync) current = current || state_->announce_all(peer);
}

}  // namespace bv::runtime
