// Publishers send numbered messages throughout the chaos phase, and each of their connections has a will of its own.
// Every subscriber subscribes to all of them, alone or in one shared subscription. A late one does so during the chaos
// phase. It must get the retained messages, and those that the publishers send when it has its SUBACK.
#include "protocols/mqtt/domain/sim/mqtt_workload.hpp"

#include <algorithm>
#include <deque>

#include "protocols/mqtt/domain/sim/simulated_client.hpp"
#include "sim/checkers/invariant.hpp"

namespace bv::mqtt {
namespace {

using namespace std::chrono_literals;

constexpr std::string_view publisher_table = "mqtt_publisher", subscriber_table = "mqtt_subscriber",
                           broker_table = "mqtt_broker";
constexpr sim::invariant_description all_delivered{
    "mqtt_delivered",
    "Every acknowledged MQTT message and every will reaches each subscriber, or one member of a group."};
constexpr sim::invariant_description session_kept{"mqtt_session_kept", "A persistent MQTT session is always resumed."};
constexpr sim::invariant_description delivered_once{"mqtt_once", "No subscriber receives a QoS 2 message twice."};
constexpr sim::invariant_description delivered_in_order{
    "mqtt_in_order", "A subscriber first receives the messages of one publisher in the order in which they were sent."};
constexpr sim::invariant_description will_first{
    "mqtt_will_first", "A subscriber receives a client's will before the announcement of its next connection."};

/// The numbers of the tables.
enum client_number : std::uint8_t { qos_number, drops_number };
enum publisher_number : std::uint8_t { messages_number = 2, retain_number, announce_number };
enum subscriber_number : std::uint8_t { shared_number = 2, late_number };
enum broker_number : std::uint8_t { partitions_number, raise_number, park_number, spill_number };

/// What one subscriber, or all members of the group, have received.
struct inbox {
  std::set<std::string> payloads, exactly_once;
  std::map<std::string, std::uint64_t> last_by_sender;  ///< the number of its last message, will or announcement
  bool was_told_of_loss = false, is_late = false;
};

class mqtt_workload final : public sim::workload {
 public:
  explicit mqtt_workload(sim::workload_environment env) : env_(std::move(env)), servers_(env_.what.where.nodes) {}

  void start() override {
    give_up_at_ = now() + env_.what.time.warm_up + env_.what.time.chaos + 4min;
    for (const auto& table : env_.what.props)
      if (table.kind == broker_table) configure(table);
    for (const auto& client : env_.what.props)
      if (client.kind == subscriber_table && client.numbers[late_number] == 0) add_subscriber(client);
    supervise();
  }

  [[nodiscard]] bool done() const override { return done_; }

 private:
  [[nodiscard]] timestamp now() const { return env_.in.time().now(); }

  /// A server starts with its node, so that it follows the log from then on.
  std::shared_ptr<hosted_server> server_of(std::size_t number) {
    auto& node = *env_.in.nodes()[env_.what.where.clustered() ? number : 0];
    auto& host = servers_[node.number()];
    if (!node.serving() || node.stopping()) return nullptr;
    if (!host || !host->running())
      host = std::make_shared<hosted_server>(env_, node, options_,
                                             std::bind_front(&mqtt_workload::forward, this, node.name()));
    return host;
  }

  void forward(const std::string& from, std::string_view to, bytes_view data) {
    const auto& nodes = env_.in.nodes();
    const auto number = static_cast<std::size_t>(std::ranges::find(nodes, to, &sim::sim_node::name) - nodes.begin());
    env_.in.net().stream(from, std::string(to), last_forwarded_[{from, number}], [this, number, data = bytes(data)] {
      if (number < servers_.size() && servers_[number]) servers_[number]->on_forwarded(data);
    });
  }

  [[nodiscard]] duration time_in_chaos() { return sim::draw(sim::span{1ms, env_.what.time.chaos}, random_); }

  void configure(const sim::prop& table) {
    options_.partitions = static_cast<std::uint16_t>(table.numbers[partitions_number]);
    options_.park_delay = std::chrono::milliseconds{table.numbers[park_number]};
    options_.spill_age = std::chrono::milliseconds{table.numbers[spill_number]};
    if (const auto count = static_cast<std::uint16_t>(table.numbers[raise_number]); count > options_.partitions)
      env_.in.time().after(time_in_chaos(), [this, count] { raise_partitions(count); });
  }

  void raise_partitions(std::uint16_t count) {
    const auto retry = [this, count](bool accepted) {
      if (!accepted) env_.in.time().after(1s, [this, count] { raise_partitions(count); });
    };
    if (done_) return;
    const auto host = server_of(random_.below(env_.what.where.nodes));
    host ? host->set_partitions(count, retry) : retry(false);
  }

  simulated_client& add_client(std::deque<simulated_client>& to, const sim::prop& client, simulated_client::script plan,
                               std::function<void(const message_view&)> on_message) {
    plan.qos = static_cast<std::uint8_t>(client.numbers[qos_number]);
    plan.drop_per_mille = static_cast<std::uint64_t>(client.numbers[drops_number]);
    simulated_client::callbacks with{std::bind_front(&mqtt_workload::server_of, this),
                                     [this](const std::string& payload) { acknowledged_.insert(payload); },
                                     std::move(on_message),
                                     std::bind_front(&mqtt_workload::on_session_lost, this, client.name),
                                     std::bind_front(&mqtt_workload::on_subscribed, this, std::cref(client))};
    auto& added = to.emplace_back(env_, std::move(plan), std::move(with));
    added.connect();
    return added;
  }

  /// The subscriber knows that it has missed messages.
  void on_session_lost(const std::string& name) {
    env_.breach(session_kept.name, name + " has lost its session");
    if (const auto found = inboxes_.find(name); found != inboxes_.end()) found->second.was_told_of_loss = true;
  }

  /// The start of the payloads that follow a late subscriber's SUBACK.
  static std::string greeting_of(const std::string& subscriber) { return "to " + subscriber + " from "; }

  void on_subscribed(const sim::prop& client) {
    if (client.numbers[late_number] == 0) return;
    --publishing_;
    for (std::size_t number = 0; number < publishers_.size(); ++number)
      publishers_[number].publish(greeting_of(client.name) + std::to_string(number) + " 0");
  }

  void add_subscriber(const sim::prop& client) {
    const bool shared = client.numbers[shared_number] == 1 && client.numbers[late_number] == 0;
    const auto name = shared ? "the group" : client.name;
    inboxes_[name].is_late = client.numbers[late_number] == 1;
    add_client(subscribers_, client, {client.name, shared ? "$share/group/sim/+/#" : "sim/#"},
               std::bind_front(&mqtt_workload::on_message, this, name, shared));
  }

  /// A payload is "SENDER NUMBER", "will SENDER NUMBER" or "birth SENDER NUMBER".
  void on_message(const std::string& name, bool shared, const message_view& message) {
    auto& received = inboxes_.at(name);
    const std::string payload(message.payload);
    const bool is_new = received.payloads.insert(payload).second;
    if (message.retain) return;  // in the order of their topics, and possibly also as they come
    if (message.qos == 2 && !received.exactly_once.insert(payload).second)
      env_.breach(delivered_once.name, name + " received \"" + payload + "\" twice");
    if (!is_new || shared || received.is_late) return;  // its first message may be a publisher's repetition
    const auto sender = payload.substr(0, payload.rfind(' '));
    const auto number = std::stoull(payload.substr(sender.size()));
    const bool is_will = sender.starts_with("will ");
    auto& last = received.last_by_sender[is_will ? "birth " + sender.substr(5) : sender];
    if (last > number && !sender.starts_with("birth "))
      env_.breach((is_will ? will_first : delivered_in_order).name,
                  name + " received \"" + payload + "\" after number " + std::to_string(last));
    if (!is_will) last = number;
  }

  void publish_from(simulated_client& publisher, const sim::prop& client, std::int64_t next) {
    constexpr std::int64_t burst = 5;
    const auto count = client.numbers[messages_number];
    for (const auto end = std::min(count, next + burst); next < end; ++next)
      publisher.publish(client.name + " " + std::to_string(next));
    if (next == count) return void(--publishing_);
    env_.in.time().after(env_.what.time.chaos * burst / count,
                         [this, &publisher, &client, next] { publish_from(publisher, client, next); });
  }

  void start_publishers() {
    started_ = true;
    for (const auto& client : env_.what.props) {
      if (client.kind == subscriber_table && client.numbers[late_number] == 1) {
        ++publishing_;
        env_.in.time().after(time_in_chaos(), [this, &client] {
          if (!done_) add_subscriber(client);
        });
      }
      if (client.kind != publisher_table) continue;
      ++publishing_;
      const simulated_client::script plan{.name = client.name,
                                          .has_will = true,
                                          .retains = client.numbers[retain_number] == 1,
                                          .announces = client.numbers[announce_number] == 1};
      if (plan.retains) retainers_.insert(client.name);
      publish_from(add_client(publishers_, client, plan, {}), client, 0);
    }
  }

  /// Empty if nothing is missing.
  [[nodiscard]] std::string first_missing() const {
    for (const auto& [name, received] : inboxes_)
      for (const auto& payload : acknowledged_)
        if (!received.was_told_of_loss && !received.payloads.contains(payload) &&
            (!received.is_late || payload.starts_with(greeting_of(name)) ||
             retainers_.contains(payload.substr(0, payload.rfind(' ')))))
          return std::string(name).append(" never received \"").append(payload).append("\"");
    return {};
  }

  void supervise() {
    if (!started_ && std::ranges::all_of(subscribers_, &simulated_client::is_subscribed)) start_publishers();
    const bool published =
        started_ && publishing_ == 0 && std::ranges::none_of(publishers_, &simulated_client::has_unacknowledged);
    if (published) std::ranges::for_each(publishers_, &simulated_client::stop);
    const auto missing = published ? first_missing() : "the clients could not subscribe or publish";
    if (!missing.empty() && now() < give_up_at_) return env_.in.time().after(250ms, [this] { supervise(); });
    if (!missing.empty()) env_.breach(all_delivered.name, missing);
    for (auto* clients : {&publishers_, &subscribers_}) std::ranges::for_each(*clients, &simulated_client::stop);
    servers_.clear();
    done_ = true;
  }

  const sim::workload_environment env_;
  std::deque<simulated_client> publishers_, subscribers_;
  std::vector<std::shared_ptr<hosted_server>> servers_;
  runtime::random_source random_{runtime::derive_seed(env_.what.seed, "mqtt")};
  server_options options_;
  std::map<std::pair<std::string, std::size_t>, timestamp> last_forwarded_;  ///< by link
  std::set<std::string> acknowledged_, retainers_;
  std::map<std::string, inbox> inboxes_;
  timestamp give_up_at_;
  std::size_t publishing_ = 0;
  bool started_ = false, done_ = false;
};

/// The workload reports the violations.
class reported_by_workload final : public sim::judge {
 public:
  explicit reported_by_workload(std::string_view name) : judge(name) {}
};

}  // namespace

std::vector<sim::prop_kind> client_kinds() {
  const auto no_steps = [](const sim::prop&) { return std::vector<sim::client_step>{}; };
  const sim::prop_kind::number qos{"qos", 1, 1, 2}, drops{"drop_per_mille", 0, 0, 200};
  return {{publisher_table,
           "client_id",
           {},
           {qos, drops, {"messages", 100, 1, 1000}, {"retain", 0, 0, 1}, {"announce", 0, 0, 1}},
           no_steps},
          {subscriber_table, "client_id", {}, {qos, drops, {"shared", 0, 0, 1}, {"late", 0, 0, 1}}, no_steps},
          {broker_table,
           "name",
           {},
           {{"partitions", 1, 1, partitions_max},
            {"raise_to", 1, 1, partitions_max},
            {"park_ms", 10'000, 1, 600'000},
            {"spill_ms", 600'000, 1, 600'000}},
           no_steps}};
}

std::vector<sim::invariant> delivery_invariants() {
  std::vector<sim::invariant> all;
  for (const auto& about : {all_delivered, session_kept, delivered_once, delivered_in_order, will_first})
    all.push_back({about, [about](const sim::plan&) { return std::make_unique<reported_by_workload>(about.name); }});
  return all;
}

std::unique_ptr<sim::workload> make_workload(const sim::workload_environment& env) {
  const auto is_client = [](const sim::prop& each) {
    return each.kind == publisher_table || each.kind == subscriber_table;
  };
  return std::ranges::any_of(env.what.props, is_client) ? std::make_unique<mqtt_workload>(env) : nullptr;
}

}  // namespace bv::mqtt
