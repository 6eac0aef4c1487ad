// A session sends its messages over one ordered connection, and their acknowledgements return in any order. When the
// connection breaks, half of the sessions fail, as an AMQP channel does. The others keep their messages and reconnect,
// as a Kafka producer does. Messages that are on their way still arrive after their session or node has ended.
#include "tools/connector_sim/sink_topic.hpp"

#include <algorithm>

#include "tools/connector_sim/invariants.hpp"

namespace bv::connector_sim {
namespace {

constexpr duration reconnect_delay = std::chrono::milliseconds{300};

std::string event_name(const std::string& entity, std::uint64_t version) {
  return entity + " v" + std::to_string(version);
}

}  // namespace

class sink_topic::session final : public connector::sink {
 public:
  session(sink_topic& topic, std::string node, std::function<void()> wake)
      : topic_(topic),
        node_(std::move(node)),
        wake_(std::move(wake)),
        reconnects_(topic.broker_.random().below(2) == 0) {
    connect();
  }
  ~session() override { link_->owner = nullptr; }

  void send(std::span<const connector::message* const> batch) override {
    unanswered_.insert(unanswered_.end(), batch.begin(), batch.end());
    if (const auto held = unanswered_.size() + outcomes_.size(); held > topic_.table_.window)
      topic_.env_.breach(window_bounded.name, node_ + " has " + std::to_string(held) + " messages of " + topic_.id() +
                                                  " in flight, but its window is " +
                                                  std::to_string(topic_.table_.window));
    transmit(batch);
  }

  connector::sink_status poll(std::vector<connector::outcome>& outcomes) override {
    outcomes.insert(outcomes.end(), outcomes_.begin(), outcomes_.end());
    outcomes_.clear();
    if (state_ == connector::sink_state::ready) return {};
    return {state_, "disconnected", "the connection to the simulated broker is lost"};
  }

 private:
  struct connection {
    session* owner = nullptr;  ///< null once the session has ended or has a new connection
    std::uint64_t outages = 0;
    bool broken = false;
    timestamp last_arrival = {};
  };
  using connection_ptr = std::shared_ptr<connection>;

  void connect() {
    if (link_) link_->owner = nullptr;
    link_ = std::make_shared<connection>(connection{this, topic_.broker_.outages()});
    if (!topic_.broker_.is_up()) return disconnect(topic_, link_);
    state_ = connector::sink_state::ready;
    transmit(unanswered_);
    wake_();
  }

  void transmit(std::span<const connector::message* const> batch) {
    for (const auto* const message : batch) {
      received_message copy{std::string(message->id), std::string(message->key), std::string(message->body),
                            message->version};
      topic_.env_.in.net().stream(
          node_, topic_.broker_.name(), link_->last_arrival,
          [&topic = topic_, link = link_, message, copy = std::move(copy)] { arrive(topic, link, message, copy); });
    }
  }

  /// `sent` is valid only while the connection has its owner.
  static void arrive(sink_topic& topic, const connection_ptr& link, const connector::message* sent,
                     const received_message& copy) {
    if (link->broken) return;
    if (!topic.broker_.is_up() || topic.broker_.outages() != link->outages) return disconnect(topic, link);
    const auto result = topic.receive(copy);
    if (topic.broker_.loses_ack()) {
      topic.broker_.note("loses the acknowledgement of " + event_name(copy.entity, copy.version));
      return disconnect(topic, link);
    }
    topic.broker_.after_latency([link, sent, result] {
      if (link->owner) link->owner->acknowledge(sent, result);
    });
  }

  static void disconnect(sink_topic& topic, const connection_ptr& link) {
    link->broken = true;
    topic.broker_.after_latency([link] {
      if (link->owner) link->owner->on_disconnect();
    });
  }

  void acknowledge(const connector::message* sent, connector::verdict result) {
    std::erase(unanswered_, sent);
    outcomes_.push_back({sent, result, result == connector::verdict::delivered ? "" : "a simulated rejection"});
    wake_();
  }

  void on_disconnect() {
    state_ = reconnects_ ? connector::sink_state::unavailable : connector::sink_state::failed;
    wake_();
    if (!reconnects_) return;
    topic_.env_.in.time().after(reconnect_delay, [link = link_] {
      if (link->owner) link->owner->connect();
    });
  }

  sink_topic& topic_;
  const std::string node_;
  const std::function<void()> wake_;
  const bool reconnects_;
  connection_ptr link_;
  connector::sink_state state_ = connector::sink_state::connecting;
  std::vector<const connector::message*> unanswered_;
  std::vector<connector::outcome> outcomes_;
};

sink_topic::sink_topic(const sim::workload_environment& env, sink_table table)
    : env_(env), table_(std::move(table)), broker_(env, table_.id(), table_.faults) {}

/// The body of a CloudEvent is the same on every node.
connector::outgoing_declaration sink_topic::declaration(const std::string& node) {
  return {.id = id(),
          .target = "a simulated topic",
          .settings = {.events = {"cart"},
                       .envelope = connector::envelope_format::cloudevents,
                       .start = connector::start_position::beginning},
          .limits = {.keeps_order = table_.keeps_order || table_.is_database, .window_messages = table_.window},
          .make_sink = [this, node](std::function<void()> wake) -> result<std::unique_ptr<connector::sink>> {
            if (table_.is_database) return database_.connect(std::move(wake));
            return std::make_unique<session>(*this, node, std::move(wake));
          }};
}

connector::verdict sink_topic::receive(const received_message& message) {
  auto& log = entities_[message.entity];
  check_identity(message, log);
  const auto name = event_name(message.entity, message.version);
  if (broker_.fault_occurs(table_.reject_percent)) {
    log.may_be_late.insert(message.version);
    broker_.note("rejects " + name);
    return connector::verdict::rejected;
  }
  if (broker_.fault_occurs(table_.retry_percent)) {
    // Only such a sink can already hold later events of the entity.
    if (table_.keeps_order) log.may_be_late.insert(message.version);
    broker_.note("asks for a retry of " + name);
    return connector::verdict::retry;
  }
  const bool is_first = log.stored.insert(message.version).second;
  broker_.note((is_first ? "stores " : "stores a duplicate of ") + name);
  if (const auto highest = *log.stored.rbegin();
      is_first && message.version < highest && !log.may_be_late.contains(message.version))
    env_.breach(events_in_order.name, id() + " first delivered " + name + " after v" + std::to_string(highest));
  return connector::verdict::delivered;
}

void sink_topic::check_identity(const received_message& message, entity_log& log) {
  const auto name = event_name(message.entity, message.version);
  const auto [first, is_new] = log.first_copies.try_emplace(message.version, message);
  if (is_new && !ids_.insert(message.id).second)
    env_.breach(ids_stable.name, id() + " sent " + name + " with the ID " + message.id + " of another event");
  if (first->second.id != message.id || first->second.body != message.body)
    env_.breach(ids_stable.name, id() + " sent " + name + " as " + first->second.body + " and as " + message.body);
}

std::uint64_t sink_topic::first_missing(const std::string& entity, std::uint64_t last_version) const {
  if (table_.is_database) {
    const auto missing = database_.first_missing(entity);
    return missing <= last_version ? missing : 0;
  }
  const auto log = entities_.find(entity);
  for (std::uint64_t version = 1; version <= last_version; ++version)
    if (log == entities_.end() || !log->second.stored.contains(version)) return version;
  return 0;
}

}  // namespace bv::connector_sim
