#include "protocols/amqp/sink.hpp"

#include <algorithm>
#include <iterator>
#include <mutex>
#include <optional>
#include <thread>
#include <utility>

#include "protocols/amqp/confirms.hpp"
#include "protocols/amqp/connection.hpp"
#include "protocols/amqp/messages.hpp"

namespace bv::amqp {
namespace {

class publisher final : public connector::sink {
 public:
  publisher(std::shared_ptr<broker> target, const std::string& name, std::function<void()> wake)
      : broker_(std::move(target)),
        id_("amqp." + name),
        settings_(broker_->config.sinks.at(name)),
        wake_(std::move(wake)),
        encoder_(settings_),
        thread_([this] { run(); }) {}

  ~publisher() override {
    waiter_.stop();
    thread_.join();
  }

  void send(std::span<const connector::message* const> batch) override {
    {
      const std::lock_guard lock(mutex_);
      queued_.insert(queued_.end(), batch.begin(), batch.end());
    }
    waiter_.wake();
  }

  connector::sink_status poll(std::vector<connector::outcome>& outcomes) override {
    const std::lock_guard lock(mutex_);
    outcomes.insert(outcomes.end(), std::move_iterator(reported_.begin()), std::move_iterator(reported_.end()));
    reported_.clear();
    return status_;
  }

 private:
  struct unconfirmed {
    const connector::message* event;
    std::string returned = {};  ///< why, if the broker has returned it
  };

  void run() {
    const auto link = connection::open(*broker_, id_, waiter_);
    const auto outcome = link ? publish_until_stopped(**link) : failure(link.error());
    if (!outcome) report({connector::sink_state::failed, outcome.error().code, outcome.error().message});
  }

  result<void> publish_until_stopped(connection& link) {
    BV_TRY(link.declare(topology_));
    BV_TRY(link.enable_confirms());
    if (!settings_.queue.empty()) redeclare_at_ = steady_now() + broker_->config.heartbeat;
    std::vector<const connector::message*> batch;
    std::vector<broker_method> received;
    while (!waiter_.stopping()) {
      batch.clear();
      {
        const std::lock_guard lock(mutex_);
        batch.swap(queued_);
      }
      if (!refusal_) publish(batch, link.output());
      BV_TRY(restore_queues(link));
      const auto transferred = link.transfer(received);
      for (const auto& method : received) handle(method);
      BV_TRY(transferred);
      if (refusal_ && (window_.empty() || steady_now() >= fail_at_)) return failure(*refusal_);
      const auto& blocked = link.blocked();
      report(blocked ? connector::sink_status{connector::sink_state::unavailable, blocked->code, blocked->message}
                     : connector::sink_status{});
      waiter_.wait({link.interest()}, std::min({link.due(), fail_at_, redeclare_at_}));
    }
    return {};
  }

  /// The broker tells no client that a retry queue or the dead-letter queue has been deleted. It silently holds the
  /// messages that the partner rejects.
  result<void> restore_queues(connection& link) {
    const auto now = steady_now();
    if (now < redeclare_at_) return {};
    redeclare_at_ = now + broker_->config.heartbeat;
    if (link.blocked()) return {};  // the declarations would accumulate
    return link.redeclare(topology_);
  }

  void publish(std::span<const connector::message* const> batch, frame_writer& output) {
    for (const auto* const event : batch) {
      if (const auto encoded = encoder_.publish(*event, output))
        window_.add({event});
      else
        outcomes_.push_back({event, connector::verdict::rejected, describe(encoded.error())});
    }
  }

  void handle(const broker_method& method) {
    if (method.id == AMQP_BASIC_RETURN_METHOD) handle_return(method);
    if (method.id == AMQP_BASIC_NACK_METHOD) {
      auto problem = publish_error(method, settings_.exchange);
      problem.message += ". Until then, delivery to all queues of this connector waits";
      note_refusal(std::move(problem));
      window_.confirm(method.tag, method.multiple, [](const unconfirmed&) {});
    }
    if (method.id == AMQP_BASIC_ACK_METHOD)
      window_.confirm(method.tag, method.multiple, [&](unconfirmed& message) {
        if (message.returned.empty())
          outcomes_.push_back({message.event});
        else if (settings_.unroutable == unroutable_policy::dead_letter)
          outcomes_.push_back({message.event, connector::verdict::rejected, std::move(message.returned)});
      });
  }

  /// The broker returns an unroutable message without its tag, and then confirms it like any other.
  void handle_return(const broker_method& method) {
    auto problem = publish_error(method, settings_.exchange);
    problem.message += R"(, or set unroutable = "discard" to skip the events that no queue wants)";
    const auto* const properties = pool_.properties(method.properties);
    const bool has_id = properties && (properties->_flags & AMQP_BASIC_MESSAGE_ID_FLAG) != 0;
    auto* const message = window_.find([&](const unconfirmed& candidate) {
      return has_id && candidate.returned.empty() && candidate.event->id == as_view(properties->message_id);
    });
    if (message)
      message->returned = describe(problem);
    else
      window_ = {};  // any later confirm could be that of the returned message
    if (!message || settings_.unroutable == unroutable_policy::wait) note_refusal(std::move(problem));
  }

  /// The sink fails only when its other messages are confirmed. A queue refuses at once but accepts after a disk write,
  /// so failing earlier could send the same accepted messages again in every session.
  void note_refusal(error problem) {
    if (refusal_) return;
    refusal_ = std::move(problem);
    fail_at_ = steady_now() + broker_->config.timeout;
  }

  void report(connector::sink_status status) {
    {
      const std::lock_guard lock(mutex_);
      if (outcomes_.empty() && status.state == status_.state) return;
      reported_.insert(reported_.end(), std::move_iterator(outcomes_.begin()), std::move_iterator(outcomes_.end()));
      status_ = std::move(status);
    }
    outcomes_.clear();
    wake_();
  }

  const std::shared_ptr<broker> broker_;
  const std::string id_;
  const sink_settings& settings_;
  const std::function<void()> wake_;
  poller waiter_;

  std::mutex mutex_;  ///< for the next three
  std::vector<const connector::message*> queued_;
  std::vector<connector::outcome> reported_;
  connector::sink_status status_{connector::sink_state::connecting};

  // Used only by the thread.
  const topology topology_ = topology_of(settings_);
  event_encoder encoder_;
  decoding_pool pool_;
  confirm_window<unconfirmed> window_;
  std::vector<connector::outcome> outcomes_;
  std::optional<error> refusal_;
  instant fail_at_ = instant::max(), redeclare_at_ = instant::max();

  std::thread thread_;
};

}  // namespace

connector::outgoing_declaration outgoing_connector(std::shared_ptr<broker> target, const std::string& name) {
  const auto& sink = target->config.sinks.at(name);
  return {.id = "amqp." + name,
          .target = "exchange " + sink.exchange,
          .settings = sink.common,
          .limits = {.window_messages = unconfirmed_messages_max},
          .make_sink = [target, name](std::function<void()> wake) -> result<std::unique_ptr<connector::sink>> {
            return std::make_unique<publisher>(target, name, std::move(wake));
          },
          .messaging_system = "rabbitmq",
          .destination = sink.exchange};
}

}  // namespace bv::amqp
