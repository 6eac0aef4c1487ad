#include "protocols/kafka/event_sink.hpp"

#include <atomic>
#include <iterator>
#include <mutex>

#include "protocols/edge/worker_pool.hpp"
#include "protocols/kafka/producer.hpp"
#include "protocols/kafka/properties.hpp"

namespace bv::kafka {
namespace {

/// A record's timestamp is the time of sending. With the event's time, Kafka's retention would delete a replay at once.
///
/// A second thread builds the records and reads their reports, while the connector's thread renders the next events.
class event_sink final : public connector::sink {
 public:
  event_sink(const connector::outgoing_settings& common, std::function<void()> wake)
      : wake_(std::move(wake)),
        header_builder_(common, "ce_"),
        headers_{{"content-type", connector::content_type(common.envelope)}} {}

  ~event_sink() override {
    is_closing_ = true;
    thread_.stop();
    producer_.reset();  // it calls request_reports() until here
  }

  result<void> open(const property_map& properties, const std::string& topic, client_options options) {
    options.wake = [this] { request_reports(); };
    BV_ASSIGN(producer_, producer::make(properties, {topic}, options));
    run([this] { read_reports(); });
    return {};
  }

  void send(std::span<const connector::message* const> batch) override {
    run([this, events = std::vector(batch.begin(), batch.end())] { produce(events); });
  }

  connector::sink_status poll(std::vector<connector::outcome>& outcomes) override {
    const std::lock_guard lock(mutex_);
    move_all(published_outcomes_, outcomes);
    return published_status_;
  }

 private:
  static void move_all(std::vector<connector::outcome>& from, std::vector<connector::outcome>& to) {
    if (to.empty()) return to.swap(from);
    std::ranges::move(from, std::back_inserter(to));
    from.clear();
  }

  /// A job is rejected only while the sink is being destroyed.
  void run(std::function<void()> job) { static_cast<void>(thread_.run(std::move(job))); }

  void request_reports() {
    if (!reports_requested_.exchange(true)) run([this] { read_reports(); });
  }

  void produce(const std::vector<const connector::message*>& events) {
    for (const auto* const event : events) {
      if (is_closing_ || producer_->has_failed()) break;
      const auto own = header_builder_.headers_of(*event);
      headers_.resize(1);
      headers_.insert(headers_.end(), own.begin(), own.end());
      const auto code = producer_->send(event->key, event->body, headers_, event);
      if (code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE)
        outcomes_.push_back({event, connector::verdict::rejected,
                             "its " + std::to_string(event->body.size()) + " bytes exceed message.max.bytes"});
      else if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
        producer_->fail(code);
    }
    if (producer_->has_failed() || !outcomes_.empty()) request_reports();
  }

  void read_reports() {
    reports_requested_ = false;
    // A broker rejects whole batches, so an error in a report is never held against a single event.
    auto status = producer_->poll([&](const void* tag, rd_kafka_resp_err_t code) {
      if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
        producer_->fail(code);
      else if (!producer_->has_failed())
        outcomes_.push_back({static_cast<const connector::message*>(tag)});
    });
    {
      const std::lock_guard lock(mutex_);
      move_all(outcomes_, published_outcomes_);
      published_status_ = std::move(status);
    }
    wake_();
  }

  const std::function<void()> wake_;
  std::atomic<bool> is_closing_{false};
  std::atomic<bool> reports_requested_{true};  ///< by open(), once there is a producer

  std::mutex mutex_;
  std::vector<connector::outcome> published_outcomes_;
  connector::sink_status published_status_{connector::sink_state::connecting};

  // Used only by the thread.
  std::unique_ptr<producer> producer_;
  connector::header_builder header_builder_;
  std::vector<connector::header> headers_;  ///< the content type, then those of the latest event
  std::vector<connector::outcome> outcomes_;

  edge::worker_pool thread_{1, SIZE_MAX};  ///< the connector's window bounds its jobs
};

}  // namespace

connector::sink_factory event_sinks(const settings& kafka, outgoing_settings outgoing, client_options options) {
  return [properties = event_producer_properties(kafka), outgoing = std::move(outgoing),
          options = std::move(options)](std::function<void()> wake) -> result<std::unique_ptr<connector::sink>> {
    auto made = std::make_unique<event_sink>(outgoing.common, std::move(wake));
    BV_TRY(made->open(properties, outgoing.topic, options));
    return made;
  };
}

}  // namespace bv::kafka
