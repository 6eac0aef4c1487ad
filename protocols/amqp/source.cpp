#include "protocols/amqp/source.hpp"

#include <algorithm>
#include <random>
#include <utility>

#include "base/backoff.hpp"
#include "protocols/amqp/connection.hpp"
#include "protocols/amqp/dead_letter_publisher.hpp"
#include "protocols/amqp/messages.hpp"
#include "protocols/edge/door/credentials.hpp"

namespace bv::amqp {
namespace {

constexpr backoff reconnect_backoff{std::chrono::milliseconds{100}, std::chrono::seconds{5}};
/// A session that lasts this long has worked.
constexpr duration stable_after = std::chrono::seconds{1};
constexpr duration drain_time_max = std::chrono::seconds{2};
/// Most messages are acknowledged together with their predecessors, which costs the broker less.
constexpr duration single_acknowledgement_interval = std::chrono::milliseconds{100};

}  // namespace

/// Consumes on one connection and publishes dead letters on another. A broker that is short of memory stops reading
/// from publishers, and must still receive the acknowledgements that free its memory.
///
/// Only a failure of the consuming connection ends a session, because the broker then delivers every unacknowledged
/// message again, and counts that against the message's delivery limit. For the same reason, a message that cannot
/// finish does not keep later ones unacknowledged.
///
/// A session never cancels its consumer. RabbitMQ would activate the next consumer while this one still has earlier
/// messages. Closing the connection first returns those to the front of the queue.
class source::session {
 public:
  session(source& owner, connector::inbound::partition_id partition)
      : owner_(owner),
        consumer_(*owner.consumer_),
        partition_(partition),
        codec_(owner.settings_),
        dead_letters_(*owner.broker_, owner.id_ + " dead letters", owner.settings_, *owner.waiter_,
                      owner.seed_ + partition) {}

  /// Returns without an error when the connector stops or is paused.
  result<void> run() {
    BV_TRY(connect());
    const auto stable_at = steady_now() + stable_after;
    auto drain_until = instant::max();
    for (;;) {
      const auto now = steady_now();
      if (drain_until == instant::max() && (owner_.waiter_->stopping() || owner_.control_->paused()))
        drain_until = now + drain_time_max;
      const bool draining = drain_until != instant::max();
      if (draining) deliveries_->set_reading(false);
      BV_TRY(receive());
      const auto turn_due = take_turn();
      if (now >= stable_at) owner_.problem_.reset();
      owner_.report(dead_letter_problem_);
      const bool has_drained = draining && (consumer_.unfinished() == 0 || now >= drain_until);
      if (has_drained || now >= single_acknowledgements_at_) acknowledge_singly(now);
      if (has_drained) return deliveries_->transfer(received_);
      deliveries_->set_reading(!draining && consumer_.room() > 0);
      owner_.waiter_->wait({deliveries_->interest()},
                           std::min({turn_due, drain_until, deliveries_->due(),
                                     consumer_.unfinished() > 1 ? single_acknowledgements_at_ : instant::max(),
                                     owner_.problem_ ? stable_at : instant::max()}));
    }
  }

 private:
  result<void> connect() {
    const auto& settings = owner_.settings_;
    BV_ASSIGN(deliveries_, connection::open(*owner_.broker_, owner_.id_, *owner_.waiter_));
    BV_TRY(deliveries_->declare(topology_of(settings)));
    return deliveries_->consume(settings.queue, static_cast<std::uint16_t>(settings.common.window_records));
  }

  result<void> receive() {
    BV_TRY(deliveries_->transfer(received_));
    for (auto& method : received_)
      if (method.id == AMQP_BASIC_DELIVER_METHOD) consumer_.add(codec_.to_record(partition_, std::move(method)));
    auto status = dead_letters_.poll();
    for (const auto& stored : status.stored) consumer_.dead_letter_stored(stored);
    dead_letter_problem_ = std::move(status.problem);
    return {};
  }

  /// Returns when the next turn is due.
  instant take_turn() {
    const auto now = edge::machine_time();
    auto progress = consumer_.turn(now);
    dead_letters_.add(std::move(progress.dead_letters));
    for (const auto& finished : progress.acknowledgeable) {
      acknowledge(finished.offset, /*with_predecessors=*/true);
      consumer_.confirm(finished);  // the broker's prefetch limits how far a redelivery reaches back
    }
    return progress.due ? steady_now() + (*progress.due - now) : instant::max();
  }

  void acknowledge_singly(instant now) {
    for (const auto delivery_tag : consumer_.take_finished(partition_))
      acknowledge(delivery_tag, /*with_predecessors=*/false);
    single_acknowledgements_at_ = now + single_acknowledgement_interval;
  }

  void acknowledge(std::int64_t delivery_tag, bool with_predecessors) {
    amqp_basic_ack_t fields{.delivery_tag = static_cast<std::uint64_t>(delivery_tag), .multiple = with_predecessors};
    std::ignore = deliveries_->output().method(AMQP_BASIC_ACK_METHOD, &fields);
  }

  source& owner_;
  connector::inbound::consumer& consumer_;
  const connector::inbound::partition_id partition_;
  record_codec codec_;
  dead_letter_publisher dead_letters_;
  std::optional<error> dead_letter_problem_;
  std::unique_ptr<connection> deliveries_;
  instant single_acknowledgements_at_;
  std::vector<broker_method> received_;
};

source::source(std::shared_ptr<broker> target, const std::string& name)
    : broker_(std::move(target)), name_(name), id_("amqp." + name), settings_(broker_->config.sources.at(name)) {}

source::~source() {
  request_stop();
  join();
}

result<void> source::declare(connector::registry& connectors) {
  BV_ASSIGN(control_,
            connectors.add_incoming({id_, "queue " + settings_.queue, [waiter = waiter_] { waiter->wake(); }}));
  return {};
}

result<void> source::start(const edge::guard& entities) {
  seed_ = std::random_device{}();
  auto made = connector::inbound::consumer::make(entities, settings_.common,
                                                 {.protocol = "amqp",
                                                  .seed = seed_,
                                                  .wake = [waiter = waiter_] { waiter->wake(); },
                                                  .messaging_system = "rabbitmq",
                                                  .destination = settings_.queue});
  if (!made) return failure(made.error().kind, made.error().code, "[amqp.in." + name_ + "]: " + made.error().message);
  consumer_ = std::move(*made);
  thread_ = std::thread([this] { run(); });
  return {};
}

void source::request_stop() { waiter_->stop(); }

void source::join() {
  if (thread_.joinable()) thread_.join();
  consumer_.reset();
}

void source::run() {
  std::mt19937_64 jitter(seed_);
  auto delay = reconnect_backoff.first;
  instant reconnect_at;
  connector::inbound::partition_id partition = 0;
  while (!waiter_->stopping()) {
    const bool paused = control_->paused();
    if (paused) problem_.reset();
    report();
    if (paused || steady_now() < reconnect_at) {
      waiter_->wait({}, paused ? instant::max() : reconnect_at);
      continue;
    }
    ++partition;
    const auto outcome = session(*this, partition).run();
    consumer_->revoke(partition);
    if (outcome) continue;
    delay = problem_ ? reconnect_backoff.next(delay) : reconnect_backoff.first;
    reconnect_at = steady_now() + jittered(delay, jitter());
    problem_ = outcome.error();
  }
}

void source::report(const std::optional<error>& dead_letter_problem) {
  consumer_->synchronize(*control_, dead_letter_problem ? dead_letter_problem : problem_);
}

}  // namespace bv::amqp
