// The relay runs on the leader of a partition's shard, in rounds:
//
//   take the waiting events ──▶ wait until the routes are current ──▶ send to each partition, in order ──▶ done
//
// The wait makes sure that a subscription that was acknowledged before a message gets it. A partition remembers the last
// message that it has received of each other one, so a round can be repeated.
#include "protocols/mqtt/domain/views/relay.hpp"

#include <bit>
#include <deque>

#include "base/backoff.hpp"
#include "base/mutation.hpp"
#include "protocols/mqtt/domain/rules/session_store.hpp"
#include "protocols/mqtt/domain/rules/sizes.hpp"
#include "protocols/mqtt/domain/views/row_models.hpp"
#include "runtime/log/served_projection.hpp"
#include "runtime/replicas/prompt_commit.hpp"

namespace bv::mqtt {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t command_bytes_max = std::size_t{512} << 10U, events_under_way_max = 256;
constexpr backoff retry_pauses{10ms, 2s};

using done_handler = std::function<void(result<void>)>;

class relay final : public runtime::event_handler {
 public:
  explicit relay(runtime::note_handler notes) : notes_(std::move(notes)) {}

  std::string name() const override { return "bv_mqtt.relay"; }
  std::vector<runtime::event_interest> interests() const override {
    return {{std::string(broker_type), {ordinal_of<broker::published>()}}};
  }
  runtime::follow_rules rules() const override { return {.under_way_max = events_under_way_max}; }

  void attach(const runtime::handler_host& host) override {
    routes_ = std::dynamic_pointer_cast<const runtime::served_projection>(host.find_view(routes_model));
    schedule_ = host.schedule;
  }

  void begin(storage::shard_id shard) override {
    std::erase_if(sources_, [shard](const auto& entry) { return entry.second->shard == shard; });
  }

  void handle(const runtime::logged_event& logged, runtime::gateway& entities, done_handler done) override {
    broker::event event;
    if (const auto decoded = broker::decode(logged.payload, event); !decoded) return done(decoded);
    entities_ = &entities;
    auto& from = sources_[logged.entity];
    if (!from) {
      from = std::make_shared<source>(source{logged.entity, logged.shard});
      schedule_({}, step(from, &relay::begin_round));
    }
    from->waiting.push_back({std::move(*applied_in(event)), std::move(done)});
  }

 private:
  struct waiting_event {
    broker::applied event;
    done_handler done;
  };
  /// A partition with events that are not yet relayed.
  struct source {
    entity_key entity;
    storage::shard_id shard;
    std::vector<waiting_event> waiting = {}, in_round = {};
    std::map<std::uint16_t, std::deque<bytes>> commands = {};  ///< of the round, by receiver
    duration pause{};
  };
  using source_ptr = std::shared_ptr<source>;

  /// An action that does nothing once the source has been dropped.
  template <class Step, class... Arguments>
  std::function<void()> step(const source_ptr& from, Step next, Arguments... arguments) {
    return [this, weak = std::weak_ptr(from), next, arguments...] {
      if (const auto alive = weak.lock()) (this->*next)(alive, arguments...);
    };
  }

  void retry(const source_ptr& from, const error& why, std::function<void()> action) {
    const auto before = std::exchange(from->pause, retry_pauses.next(from->pause));
    if (from->pause >= 1s && before < 1s)
      notes_({runtime::note_level::warning, "MQTT messages wait for another partition: " + describe(why),
              from->entity.text()});
    schedule_(from->pause, std::move(action));
  }

  void begin_round(const source_ptr& from) {
    for (const auto& finished : std::exchange(from->in_round, std::exchange(from->waiting, {}))) finished.done({});
    if (from->in_round.empty()) return void(sources_.erase(from->entity));
    await_routes(from);
  }

  void await_routes(const source_ptr& from) {
    if (mutated("mqtt-relay-uses-stale-routes")) return route(from, {});
    const auto models = std::make_shared<const std::vector<const runtime::served_projection*>>(1, routes_.get());
    routes_->when_current(models,
                          [this, weak = std::weak_ptr(from), schedule = schedule_](const result<void>& current) {
                            schedule({}, [this, weak, current] { step(weak.lock(), &relay::route, current)(); });
                          });
  }

  void route(const source_ptr& from, const result<void>& current) {
    const auto planned = current ? plan_commands(*from) : current;
    if (!planned) return retry(from, planned.error(), step(from, &relay::await_routes));
    from->pause = {};
    if (from->commands.empty()) return begin_round(from);
    for (const auto& [receiver, commands] : from->commands) send(from, receiver);
  }

  result<void> plan_commands(source& from) const {
    BV_ASSIGN(auto routes, route_finder::open(*routes_, from.entity.tenant()));
    std::map<std::uint16_t, std::pair<broker::relay, std::size_t>> open;
    const auto seal = [&](std::uint16_t receiver) {
      from.commands[receiver].push_back(broker::encode(broker::command(std::exchange(open[receiver], {}).first)));
    };
    from.commands.clear();
    result<void> outcome;
    const auto add = [&](const broker::message& message, const message_origin& origin) {
      if (origin.is_copy || origin.relayed_from != 0) return;
      const auto found = routes.partitions_for(message.topic);
      if (!found) outcome = failure(found.error());
      constexpr std::uint64_t main_bit = 1;  // only groups queue QoS 0
      auto receivers =
          (found.value_or(0) & (message.qos > 0 ? UINT64_MAX : main_bit)) | (message.retain ? main_bit : 0);
      for (receivers &= ~(std::uint64_t{1} << partition_of(origin.sequence)); receivers != 0;
           receivers &= receivers - 1) {
        const auto receiver = static_cast<std::uint16_t>(std::countr_zero(receivers));
        auto& [command, size] = open[receiver];
        if (size > 0 && size + size_bytes(message) > command_bytes_max) seal(receiver);
        size += size_bytes(command.messages.emplace_back(
            broker::sequenced{message, origin.sequence, origin.at, origin.sender, std::string(origin.quota)}));
      }
    };
    for (const auto& each : from.in_round) for_each_message(each.event, add);
    for (const auto& [receiver, rest] : open) seal(receiver);
    return outcome;
  }

  void send(const source_ptr& from, std::uint16_t receiver) {
    entities_->ask(
        {.entity = entity_key::trusted(from->entity.tenant(), broker_type, partition_id(receiver)),
         .command = from->commands.at(receiver).front(),
         .command_id = {},
         .from = {.principal = {},
                  .trace = {},
                  .correlation = std::string(runtime::prompt_commit_correlation),
                  .source = runtime::origin::node},
         .deadline = {},
         .expected_version = {}},
        [this, weak = std::weak_ptr(from), receiver, schedule = schedule_](const result<runtime::receipt>& receipt) {
          schedule({}, [this, weak, receiver, receipt] { step(weak.lock(), &relay::on_receipt, receiver, receipt)(); });
        });
  }

  void on_receipt(const source_ptr& from, std::uint16_t receiver, const result<runtime::receipt>& receipt) {
    if (!receipt && !mutated("mqtt-relay-not-repeated"))
      return retry(from, receipt.error(), step(from, &relay::send, receiver));
    auto& commands = from->commands.at(receiver);
    if (!receipt || std::ranges::count(receipt->events, ordinal_of<broker::relay_cut>()) == 0) commands.pop_front();
    if (!commands.empty()) return send(from, receiver);
    from->commands.erase(receiver);
    if (from->commands.empty()) begin_round(from);
  }

  const runtime::note_handler notes_;
  std::shared_ptr<const runtime::served_projection> routes_;
  decltype(runtime::handler_host::schedule) schedule_;
  runtime::gateway* entities_ = nullptr;
  std::map<entity_key, source_ptr> sources_;
};

}  // namespace

std::shared_ptr<runtime::event_handler> make_relay(runtime::note_handler notes) {
  return std::make_shared<relay>(std::move(notes));
}

}  // namespace bv::mqtt
