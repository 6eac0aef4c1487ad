// The connector's thread renders each event as a line for COPY. The sink's thread writes all lines that have arrived in
// one transaction. It never rejects a single event, because a missing row would falsify every total: an error ends the
// session, and delivery waits.
#include "protocols/postgres/sink.hpp"

#include <mutex>
#include <optional>
#include <thread>
#include <vector>

#include "base/schema/json/envelope.hpp"
#include "protocols/postgres/table_writer.hpp"

namespace bv::postgres {
namespace {

/// Rows collect in the meantime, so that a busy node does not commit each one.
constexpr std::chrono::milliseconds transaction_interval_min{50};
constexpr std::chrono::seconds idle_check_interval{5};

class database_sink final : public connector::sink {
 public:
  database_sink(std::shared_ptr<database> target, std::string schema_name, std::shared_ptr<const target_tables> tables,
                std::shared_ptr<const erasure_source> erasures, std::function<void()> wake)
      : database_(std::move(target)),
        schema_(std::move(schema_name)),
        tables_(std::move(tables)),
        erasures_(std::move(erasures)),
        wake_(std::move(wake)),
        thread_([this] { run(); }) {}

  ~database_sink() override {
    waiter_.stop();
    thread_.join();
  }

  void send(std::span<const connector::message* const> batch) override {
    sent_.insert(sent_.end(), batch.begin(), batch.end());
  }

  void commit(const connector::sink_position& position) override {
    const std::lock_guard lock(mutex_);
    if (!next_.position) waiter_.wake();
    next_.events.insert(next_.events.end(), sent_.begin(), sent_.end());
    next_.position = position;
    sent_.clear();
  }

  connector::sink_status poll(std::vector<connector::outcome>& outcomes) override {
    const std::lock_guard lock(mutex_);
    for (const auto* const event : written_) outcomes.push_back({event});
    written_.clear();
    auto status = status_;
    status_.stored.reset();
    return status;
  }

 private:
  struct transaction {
    std::vector<const connector::message*> events;
    std::optional<connector::sink_position> position;
  };

  void run() {
    if (const auto ended = write_until_stopped(); !ended)
      report({connector::sink_state::failed, ended.error().code, ended.error().message}, {});
  }

  result<void> write_until_stopped() {
    const auto& place = database_->config.password;
    BV_ASSIGN(const auto password, place.empty() ? result<std::string>() : database_->secrets.read(place));
    BV_ASSIGN(const auto link, connection::open(database_->config, password, waiter_));
    table_writer writer(*link, schema_, *tables_);
    BV_TRY(writer.prepare());
    std::optional<eraser> erasure;
    if (erasures_) BV_TRY(erasure.emplace(*erasures_, writer, schema_, *tables_).prepare(*link));
    bool has_written = false;  // until then, the schema may belong to another log
    report({.state = connector::sink_state::connecting, .stored = writer.stored()}, {});
    while (!waiter_.stopping()) {
      const auto next = await_transaction(erasure && erasure->is_scanning() ? duration{} : idle_check_interval);
      const auto began = connector::steady_now();
      if (waiter_.stopping()) break;
      BV_ASSIGN(const auto corrections, erasure ? erasure->corrections_for(next.events) : result<std::string>());
      BV_TRY(next.position ? write(writer, next, corrections) : writer.check_position());
      has_written = has_written || next.position.has_value();
      if (erasure && has_written) BV_TRY(erasure->advance());
      while (!waiter_.stopping() && connector::steady_now() < began + transaction_interval_min)
        waiter_.wait({}, began + transaction_interval_min);
    }
    return {};
  }

  /// It has no position if none has arrived in time.
  transaction await_transaction(duration timeout) {
    for (const auto deadline = connector::steady_now() + timeout;; waiter_.wait({}, deadline)) {
      const std::lock_guard lock(mutex_);
      if (next_.position || waiter_.stopping() || connector::steady_now() >= deadline) return std::exchange(next_, {});
    }
  }

  result<void> write(table_writer& writer, const transaction& next, const std::string& corrections) {
    BV_TRY(writer.write(next.events, *next.position, corrections));
    if (writer.stored() == *next.position)
      report({}, next.events);
    else
      report({.state = connector::sink_state::connecting, .stored = writer.stored()}, {});
    return {};
  }

  void report(connector::sink_status status, std::span<const connector::message* const> written) {
    {
      const std::lock_guard lock(mutex_);
      if (written.empty() && !status.stored && status.state == status_.state) return;
      written_.insert(written_.end(), written.begin(), written.end());
      status_ = std::move(status);
    }
    wake_();
  }

  const std::shared_ptr<database> database_;
  const std::string schema_;
  const std::shared_ptr<const target_tables> tables_;
  const std::shared_ptr<const erasure_source> erasures_;
  const std::function<void()> wake_;
  connector::poller waiter_;
  std::vector<const connector::message*> sent_;  ///< since the last commit(); used only by the connector's thread

  std::mutex mutex_;  ///< for the next three
  transaction next_;
  std::vector<const connector::message*> written_;
  connector::sink_status status_{connector::sink_state::connecting};

  std::thread thread_;
};

connector::body_writer row_writer(std::shared_ptr<const target_tables> tables) {
  return [tables = std::move(tables)](std::string& out, const connector::outgoing_event& event) {
    const auto& logged = event.logged;
    return append_copy_row(out, tables->at(event.type),
                           {.event_id = event.id,
                            .shard = logged.shard.value,
                            .offset = logged.offset.value,
                            .at = logged.at,
                            .tenant = logged.tenant,
                            .entity_id = logged.type_and_id().substr(logged.type.size() + 1),
                            .version = logged.version,
                            .actor = schema::cause_of(event.contract, logged.principal).actor,
                            .correlation_id = logged.correlation,
                            .message = event.payload});
  };
}

}  // namespace

connector::outgoing_declaration outgoing_connector(std::shared_ptr<database> target, const std::string& name,
                                                   std::span<const schema::aggregate_contract* const> contracts,
                                                   std::shared_ptr<const erasure_source> erasures) {
  const auto own = target->config.sinks.at(name);
  const auto tables = std::make_shared<const target_tables>(target_tables_of(contracts, own.common));
  auto common = own.common;
  for (const auto& [type, table] : *tables)
    if (table.is_selected && table.event->deletes) common.events.emplace_back(type);
  return {.id = "postgres." + name,
          .target = "schema " + own.schema,
          .settings = std::move(common),
          .limits = {},
          .make_sink = [target = std::move(target), schema_name = own.schema, tables, erasures = std::move(erasures)](
                           std::function<void()> wake) -> result<std::unique_ptr<connector::sink>> {
            return std::make_unique<database_sink>(target, schema_name, tables, erasures, std::move(wake));
          },
          .messaging_system = "postgresql",
          .destination = own.schema,
          .write_body = row_writer(tables),
          .applies_erasures = true};
}

}  // namespace bv::postgres
