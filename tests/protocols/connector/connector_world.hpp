#pragma once

#include <doctest/doctest.h>

#include <deque>
#include <map>
#include <set>

#include "include/bitvelocity/testing.hpp"
#include "protocols/connector/delivery/retry_schedule.hpp"
#include "protocols/connector/domain/views/connector_list.hpp"
#include "protocols/connector/entity/undeclared_watch.hpp"
#include "protocols/connector/outbound/lag.hpp"
#include "protocols/connector/outbound/outgoing_connector.hpp"
#include "protocols/connectors_aggregates.hpp"
#include "runtime/shard_of.hpp"
#include "tests/protocols/webhook/courier/paper_log.hpp"
#include "tests/protocols/webhook/note.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace bv::connector::test {

namespace note = webhook::test::note;
using std::chrono_literals::operator""h, std::chrono_literals::operator""min, std::chrono_literals::operator""s,
    std::chrono_literals::operator""ms;

using event_ids = std::multiset<std::string>;
using text_list = std::vector<std::string>;

/// One task between the real rules of its entity and a broker in memory, on a clock that jumps to whatever is next. The
/// task gets a turn only when a node would give it one.
class connector_world final : public runtime::gateway {
 public:
  struct delivery {
    std::string id, key, body;
    std::uint64_t version = 0;
  };

  explicit connector_world(std::uint64_t seed = 1) : random(seed) {}
  ~connector_world() override { task.reset(); }

  runtime::random_source random;
  webhook::test::paper_log log;
  timestamp now = bv::test::start;
  bv::test::read_model list{connectors::make_connector_list()};
  const std::shared_ptr<const runtime::query_handler> list_query =
      with_lag(connectors::make_list_connectors(list.rows), log);
  model::state state;
  std::size_t stored_events = 0, turns = 0;
  unsigned commands_fail_percent = 0;  ///< half of them before they take effect, half after
  std::vector<std::string> log_lines;  ///< the code of each warning, or the message

  const edge::contract_book contracts{{&note::contract::reflection(), &model::contract::reflection()}};
  connector_host host{*this, {log, contracts}, "node-1", now, [this](auto text, const auto&, const error* problem) {
                        log_lines.emplace_back(problem ? problem->code : text);
                      }};
  const std::function<void()> wake = [this] { woken_ = true; };
  std::unique_ptr<connector_task> task;

  outgoing_declaration declared{"kafka.notes", "topic notes", {.events = {"note.written"}}, {}, [this](const auto&) {
                                  return result<std::unique_ptr<sink>>(std::make_unique<memory_sink>(*this));
                                }};
  sink_status broker;  ///< what its sinks report
  /// The broker's verdict on a message.
  std::function<verdict(const message&)> judge = [](const message&) { return verdict::delivered; };
  /// This event fails the sink. The broker still takes the later ones that were sent, but confirms none of them.
  std::string unroutable;
  std::vector<delivery> received;
  std::size_t sinks_made = 0, in_flight_peak = 0;

  /// Also a restart: what was not reported is forgotten.
  void start() {
    task.reset();
    task = std::make_unique<outgoing_connector>(host, declared, declaration_of(declared, contracts).value(),
                                                random.next(), wake);
    wake();
  }

  /// Commits an event, and returns its ID.
  std::string commit(std::size_t entity, bool selected = true, std::string_view tenant = "default") {
    const auto event = selected ? note::event{note::written{"Ada", "hidden", "tok"}} : note::event{note::folded{}};
    const auto& logged = append(entity_key::trusted(tenant, "note", std::to_string(entity)), event.index(),
                                note::contract::encode(event));
    if (task && !task->sent_events().empty()) woken_ |= runtime::wanted(task->sent_events(), "note", logged.ordinal);
    return std::to_string(logged.shard.value) + "-" + std::to_string(logged.offset.value);
  }

  void tell(const model::command& command) { REQUIRE(execute(model::contract::encode(command))); }
  void set_broker(sink_status status) {
    broker = std::move(status);
    woken_ |= sink_ != nullptr;
  }
  void set_leader(bool leads) {
    log.led = leads;
    wake();
  }

  void pass(duration time) {
    const auto until = now + time;
    for (std::size_t steps = 0;; ++steps) {
      REQUIRE_MESSAGE(steps < 1'000'000, "the task does not come to rest");
      if (std::exchange(woken_, false) && task) {
        ++turns;
        due_ = task->turn(now);
        continue;
      }
      auto next = due_;
      if (sink_) keep_earliest(next, sink_->confirms_at());
      now = std::clamp(next.value_or(until), now, until);
      if (!next || *next > until) return;
      wake();
    }
  }

  [[nodiscard]] bool is_idle() const { return !due_ && task->rests(); }
  [[nodiscard]] bool is_connected() const { return sink_ != nullptr; }
  [[nodiscard]] auto row() const { return list_connectors(*list_query).value().items.at(0); }
  /// Of the deliveries from the `first` on, in any order.
  [[nodiscard]] std::multiset<std::string> ids(std::size_t first = 0) const {
    std::multiset<std::string> all;
    for (; first < received.size(); ++first) all.insert(received[first].id);
    return all;
  }

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    const bool fails = random.below(100) < commands_fail_percent, is_lost = fails && random.below(2) == 0;
    const auto receipt = is_lost ? runtime::receipt{} : execute(request.command);
    answer(fails ? failure(error_kind::unavailable, "timeout", "no response") : receipt);
  }
  void view(runtime::view_request, runtime::view_handler answer) override {
    answer(runtime::entity_view{stored_events, rules_->encode(*held_)});
  }

 private:
  /// Passes each batch to the broker 5 ms after it was sent.
  class memory_sink final : public sink {
   public:
    explicit memory_sink(connector_world& world) : world_(world) {
      REQUIRE(std::exchange(world_.sink_, this) == nullptr);
      ++world_.sinks_made;
    }
    ~memory_sink() override { world_.sink_ = nullptr; }

    void send(std::span<const message* const> batch) override {
      for (const auto* const sent : batch) queue_.emplace_back(world_.now + 5ms, sent);
      world_.in_flight_peak = std::max(world_.in_flight_peak, queue_.size());
    }
    sink_status poll(std::vector<outcome>& outcomes) override {
      bool failed = false;
      for (; confirms_at() && *confirms_at() <= world_.now; queue_.pop_front()) {
        const auto& sent = *queue_.front().second;
        failed |= sent.id == world_.unroutable;
        if (sent.id == world_.unroutable) continue;
        const auto result = world_.judge(sent);
        if (!failed) outcomes.push_back({&sent, result, "too large"});
        if (result == verdict::delivered)
          world_.received.push_back(
              {std::string(sent.id), std::string(sent.key), std::string(sent.body), sent.version});
      }
      return failed ? sink_status{sink_state::failed, "unroutable"} : world_.broker;
    }
    [[nodiscard]] std::optional<timestamp> confirms_at() const {
      if (queue_.empty() || world_.broker.state != sink_state::ready) return std::nullopt;
      return queue_.front().first;
    }

   private:
    connector_world& world_;
    std::deque<std::pair<timestamp, const message*>> queue_;
  };

  const runtime::logged_event& append(const entity_key& entity, std::size_t ordinal, bytes payload) {
    return log.append({.shard = runtime::shard_of(entity, log.shard_count()),
                       .entity = entity,
                       .version = ++versions_[entity.text()],
                       .ordinal = static_cast<std::uint16_t>(ordinal),
                       .payload = std::move(payload),
                       .at = now});
  }

  result<runtime::receipt> execute(bytes_view command) {
    const bv::test::known_facts none;
    const auto self = entity_of(declared.id);
    BV_ASSIGN(const auto events, rules_->handle(*held_, command, {now, self, stored_events, "", "", 0, none}));
    runtime::receipt receipt;
    for (const auto& event : events) {
      REQUIRE(list.projection->apply(append(self, event.ordinal, event.payload), *list.rows));
      woken_ |= control_events().wants(self.type(), event.ordinal);
      receipt.events.push_back(event.ordinal);
    }
    stored_events += events.size();
    REQUIRE(model::contract::decode(rules_->encode(*held_), state = {}));
    return receipt;
  }

  const std::unique_ptr<runtime::aggregate_type> rules_ = connectors::make_connector();
  const std::unique_ptr<runtime::entity_state> held_ = rules_->create();
  std::map<std::string, std::uint64_t> versions_;
  memory_sink* sink_ = nullptr;
  std::optional<timestamp> due_;
  bool woken_ = false;
};

}  // namespace bv::connector::test
