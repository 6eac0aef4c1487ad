#include "protocols/mqtt/domain/broker/forwarder.hpp"

#include "base/mutation.hpp"

namespace bv::mqtt {
namespace {

/// With the largest message, a batch stays within the 64 KiB of an ephemeral message.
constexpr std::size_t forwarded_bytes_max = std::size_t{60} << 10U;
constexpr std::size_t early_bytes_max = std::size_t{16} << 20U;
constexpr duration peer_wait_max = std::chrono::seconds{1};

}  // namespace

bool forwarder::route(const message_view& message, std::uint64_t sender, std::uint64_t after) {
  struct routing {
    const message_view& message;
    std::uint64_t sender, after, number;
    bool is_forwarded;
  } current{message, sender, after, ++routed_, false};
  const router::remote_handler forward = [this, &current](const broker::session& session, std::string_view group) {
    const auto& node = queues_.partition(partition_of(session.number)).store->find_lease(session.lease)->node;
    if (node == env_.node) return;
    auto& out = outgoing_[node];
    if (group.empty() && std::exchange(out.last_message, current.number) == current.number) return;
    broker::forwarded copy{copy_of(current.message), current.sender, session.number, std::string(group), current.after};
    const auto size = size_bytes(copy.message) + group.size();
    if (out.size_bytes + size > forwarded_bytes_max && std::exchange(out.size_bytes, 0) > 0) send(node, out.batch);
    out.size_bytes += size;
    out.batch.messages.push_back(std::move(copy));
    current.is_forwarded = true;
  };
  queues_.route_now(message, sender, &forward);
  return current.is_forwarded;
}

void forwarder::send(const std::string& node, broker::forwarded_batch& batch) const {
  batch.tenant = tenant_;
  batch.node = env_.node;
  env_.forward(node, broker::encode(batch));
  batch.messages.clear();
}

/// Nodes of earlier releases do not respond.
std::set<std::string> forwarder::peers() const {
  std::set<std::string> nodes;
  for (const auto& link : links_)
    if (link->loaded() && link->store().rows())
      for (const auto& [id, lease] : link->store().leases())
        if (lease.node != env_.node) nodes.insert(lease.node);
  return nodes;
}

void forwarder::flush() {
  for (auto& [node, out] : outgoing_)
    if (std::exchange(out.size_bytes, 0) > 0) send(node, out.batch);
  if (unasked_.empty()) return;
  broker::forwarded_batch request{.question = last_question_ = std::max(last_question_ + 1, env_.seed >> 1U)};
  for (const auto& link : links_) request.versions.push_back(link->follower().version());
  auto& asked = questions_[last_question_] = {{}, std::exchange(unasked_, {}), env_.uptime() + peer_wait_max};
  for (const auto& node : peers()) {
    send(node, request);
    if (!silent_.contains(node)) asked.awaited.insert(node);
  }
  advance();
}

bool forwarder::has_applied(std::uint64_t sequence) const {
  const auto partition = partition_of(sequence);
  return mutated("mqtt-forwarded-message-overtakes") || (partition < links_.size() && links_[partition]->loaded() &&
                                                         links_[partition]->store().sequence() >= sequence);
}

bool forwarder::has_versions(const std::vector<std::uint64_t>& versions) const {
  for (std::size_t partition = 0; partition < versions.size(); ++partition)
    if (partition >= links_.size() || links_[partition]->follower().version() < versions[partition]) return false;
  return true;
}

void forwarder::deliver(const broker::forwarded& message) {
  if (message.group.empty())
    queues_.route_now(view_of(message.message), message.sender, nullptr);
  else
    queues_.send_to_member(view_of(message.message), message.sender, message.member, message.group);
}

void forwarder::receive(broker::forwarded_batch batch) {
  const auto until = env_.uptime() + peer_wait_max;
  for (auto& message : std::exchange(batch.messages, {})) {
    const auto partition = partition_of(message.sender);
    if (!early_.contains(partition) && has_applied(message.after)) {
      deliver(message);
    } else {
      early_bytes_ += size_bytes(message.message);
      early_[partition].emplace_back(until, std::move(message));
    }
  }
  if (batch.response != 0) silent_.erase(batch.node);
  if (const auto asked = questions_.find(batch.response); asked != questions_.end())
    asked->second.awaited.erase(batch.node);
  if (batch.question != 0) unanswered_.emplace_back(until, std::move(batch));
  advance();
}

void forwarder::advance() {
  if (early_.empty() && unanswered_.empty() && questions_.empty()) return;
  const auto now = env_.uptime();
  for (auto next = early_.begin(); next != early_.end();
       next = next->second.empty() ? early_.erase(next) : std::next(next))
    for (auto& messages = next->second; !messages.empty(); messages.pop_front()) {
      const auto& [until, message] = messages.front();
      if (until > now && early_bytes_ <= early_bytes_max && !has_applied(message.after)) break;
      early_bytes_ -= size_bytes(message.message);
      deliver(message);
    }
  std::erase_if(unanswered_, [&](const auto& entry) {
    const auto& [until, request] = entry;
    if (!has_versions(request.versions)) return until <= now;
    broker::forwarded_batch response{.response = request.question};
    send(request.node, response);
    return true;
  });
  std::erase_if(questions_, [&](const auto& entry) {
    const auto& asked = entry.second;
    if (!asked.awaited.empty() && asked.until > now) return false;
    silent_.insert(asked.awaited.begin(), asked.awaited.end());
    for (const auto& done : asked.waiters) done({});
    return true;
  });
}

}  // namespace bv::mqtt
