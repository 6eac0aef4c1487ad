#include "protocols/kafka/event_sink.hpp"

#include <atomic>
#include <mutex>

#include "protocols/edge/worker_pool.hpp"
#include "protocols/kafka/producer.hpp"
#include "protocols/kafka/properties.hpp"

namespace bv::kafka {
namespace {

/// A record's timestamp is the time of sending. With the event's time, Kafka's retention would delete a replay at once.
///
/// Records are built and queued on a second thread, while the connector's thread reads and renders the next events.
class event_sink final : public connector::sink {
 public:
  event_sink(std::unique_ptr<producer> made, const connector::outgoing_settings& common, std::function<void()> wake)
      : producer_(std::move(made)),
        wake_(std::move(wake)),
        header_builder_(common, "ce_"),
        headers_{{"content-type", connector::content_type(common.envelope)}} {}
  ~event_sink() override { is_closed_ = true; }

  void send(std::span<const connector::message* const> batch) override {
    static_cast<void>(sender_.run([this, events = std::vector(batch.begin(), batch.end())] { produce(events); }));
  }

  connector::sink_status poll(std::vector<connector::outcome>& outcomes) override {
    for (const auto& [event, code] : take_send_errors()) {
      if (code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE)
        outcomes.push_back({event, connector::verdict::rejected,
                            "its " + std::to_string(event->body.size()) + " bytes exceed message.max.bytes"});
      else
        producer_->fail(code);
    }
    // A broker rejects whole batches, so an error in a report is never held against a single event.
    return producer_->poll([&](const void* tag, rd_kafka_resp_err_t code) {
      if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
        producer_->fail(code);
      else if (!producer_->has_failed())
        outcomes.push_back({static_cast<const connector::message*>(tag)});
    });
  }

 private:
  struct send_error {
    const connector::message* event;
    rd_kafka_resp_err_t code;
  };

  void produce(const std::vector<const connector::message*>& events) {
    for (const auto* const event : events) {
      if (is_closed_) return;
      const auto own = header_builder_.headers_of(*event);
      headers_.resize(1);
      headers_.insert(headers_.end(), own.begin(), own.end());
      const auto code = producer_->send(event->key, event->body, headers_, event);
      if (code == RD_KAFKA_RESP_ERR_NO_ERROR) continue;
      if (code != RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE) is_closed_ = true;  // later events must not overtake this one
      {
        const std::lock_guard lock(mutex_);
        send_errors_.push_back({event, code});
      }
      wake_();
    }
  }

  std::vector<send_error> take_send_errors() {
    const std::lock_guard lock(mutex_);
    return std::exchange(send_errors_, {});
  }

  const std::unique_ptr<producer> producer_;
  const std::function<void()> wake_;
  std::atomic<bool> is_closed_{false};
  std::mutex mutex_;
  std::vector<send_error> send_errors_;

  // Used only by the sender.
  connector::header_builder header_builder_;
  std::vector<connector::header> headers_;  ///< the content type, then those of the latest event
  edge::worker_pool sender_{1, SIZE_MAX};   ///< the connector's window bounds its queue
};

}  // namespace

connector::sink_factory event_sinks(const settings& kafka, outgoing_settings outgoing, client_options options) {
  return [properties = event_producer_properties(kafka), outgoing = std::move(outgoing),
          options = std::move(options)](std::function<void()> wake) -> result<std::unique_ptr<connector::sink>> {
    BV_ASSIGN(auto made, producer::make(properties, {outgoing.topic}, {options.log, wake, options.read_secret}));
    return std::make_unique<event_sink>(std::move(made), outgoing.common, std::move(wake));
  };
}

}  // namespace bv::kafka
