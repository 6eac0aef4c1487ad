// A session has one transaction on its way at a time. That transaction still commits after its session or node has
// ended. A restore replaces the database with an earlier copy and keeps the connections, as a failover behind a proxy
// does. An idle session notices it with an empty transaction.
#include "tools/connector_sim/sink_database.hpp"

#include <optional>

#include "tools/connector_sim/invariants.hpp"

namespace bv::connector_sim {
namespace {

constexpr duration idle_session_interval = std::chrono::seconds{1};
constexpr std::uint32_t backup_percent = 10;

}  // namespace

class sink_database::session final : public connector::sink {
 public:
  session(sink_database& database, std::function<void()> wake)
      : database_(database), wake_(std::move(wake)), outages_(database.server_.outages()) {
    database_.server_.after_latency([this, alive = std::weak_ptr(alive_)] {
      if (!alive.expired()) read_position();
    });
  }

  void send(std::span<const connector::message* const> batch) override {
    sent_.insert(sent_.end(), batch.begin(), batch.end());
  }

  void commit(const connector::sink_position& position) override {
    queued_.insert(queued_.end(), sent_.begin(), sent_.end());
    sent_.clear();
    next_ = position;
    if (writing_ || status_.state == connector::sink_state::failed) return;
    begin();
  }

  connector::sink_status poll(std::vector<connector::outcome>& outcomes) override {
    for (const auto* const event : std::exchange(written_, {})) outcomes.push_back({event});
    auto status = status_;
    status_.stored.reset();
    return status;
  }

 private:
  void read_position() {
    if (!database_.server_.is_up()) return end_session();
    stored_ = database_.current_.position;
    status_.stored = stored_;
    wake_();
    check_later();
  }

  void check_later() {
    database_.env_.in.time().after(idle_session_interval, [this, alive = std::weak_ptr(alive_)] {
      if (alive.expired()) return;
      if (!writing_ && status_.state == connector::sink_state::ready) begin();
      check_later();
    });
  }

  void begin() {
    transaction changes{stored_, next_.value_or(stored_)};
    next_.reset();
    writing_ = std::exchange(queued_, {});
    for (const auto* const event : *writing_) changes.rows.emplace_back(event->key, event->version);
    auto arrive = [this, &database = database_, outages = outages_, alive = std::weak_ptr(alive_), changes] {
      auto& server = database.server_;
      const bool confirmed =
          server.is_up() && server.outages() == outages && database.apply(changes) && !server.loses_ack();
      server.after_latency([this, alive, confirmed, position = changes.position] {
        if (!alive.expired()) confirmed ? confirm(position) : end_session();
      });
    };
    database_.server_.after_latency(std::move(arrive));
  }

  void confirm(const connector::sink_position& position) {
    stored_ = position;
    written_.insert(written_.end(), writing_->begin(), writing_->end());
    writing_.reset();
    status_ = {};
    wake_();
    if (next_) begin();
  }

  void end_session() {
    status_ = {connector::sink_state::failed, "disconnected", "the simulated database has ended the session"};
    wake_();
  }

  sink_database& database_;
  const std::function<void()> wake_;
  const std::uint64_t outages_;
  connector::sink_status status_{connector::sink_state::connecting};
  connector::sink_position stored_;
  std::optional<connector::sink_position> next_;
  std::vector<const connector::message*> sent_, queued_, written_;
  std::optional<std::vector<const connector::message*>> writing_;
  const std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
};

std::unique_ptr<connector::sink> sink_database::connect(std::function<void()> wake) {
  return std::make_unique<session>(*this, std::move(wake));
}

bool sink_database::apply(const transaction& changes) {
  if (server_.fault_occurs(restore_percent_)) {
    current_ = backup_;
    server_.note("is restored from a backup");
  }
  if (changes.expected != current_.position) return false;
  for (const auto& [entity, version] : changes.rows) {
    if (expects_replay_ && version <= current_.versions[entity]) {
      outdated_rows_.erase({entity, version});
      continue;
    }
    const auto previous = std::exchange(current_.versions[entity], version);
    const auto name = entity + " v" + std::to_string(version);
    server_.note("stores " + name);
    if (version != previous + 1)
      env_.breach(stored_once.name, server_.name() + " got " + name + " after v" + std::to_string(previous));
  }
  current_.position = changes.position;
  if (server_.fault_occurs(backup_percent)) backup_ = current_;
  return true;
}

void sink_database::expect_replay() {
  if (std::exchange(expects_replay_, true)) return;
  for (const auto& [entity, last] : current_.versions)
    for (std::uint64_t version = 1; version <= last; ++version) outdated_rows_.emplace(entity, version);
}

std::uint64_t sink_database::first_missing(const std::string& entity) const {
  const auto outdated = outdated_rows_.lower_bound({entity, 0});
  if (outdated != outdated_rows_.end() && outdated->first == entity) return outdated->second;
  const auto found = current_.versions.find(entity);
  return found == current_.versions.end() ? 1 : found->second + 1;
}

}  // namespace bv::connector_sim
