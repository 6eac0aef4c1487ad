#include "protocols/kafka/event_sink.hpp"

#include "protocols/kafka/producer.hpp"
#include "protocols/kafka/properties.hpp"

namespace bv::kafka {
namespace {

/// A record's timestamp is the time of sending. With the event's time, Kafka's retention would delete a replay at once.
class event_sink final : public connector::sink {
 public:
  event_sink(std::unique_ptr<producer> made, const connector::outgoing_settings& common, std::function<void()> wake)
      : producer_(std::move(made)),
        wake_(std::move(wake)),
        header_builder_(common, "ce_"),
        headers_{{"content-type", connector::content_type(common.envelope)}} {}

  void send(std::span<const connector::message* const> batch) override {
    for (const auto* const event : batch) {
      if (producer_->has_failed()) break;
      const auto own = header_builder_.headers_of(*event);
      headers_.resize(1);
      headers_.insert(headers_.end(), own.begin(), own.end());
      const auto code = producer_->send(event->key, event->body, headers_, event);
      if (code == RD_KAFKA_RESP_ERR_MSG_SIZE_TOO_LARGE)
        oversized_.push_back(event);
      else if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
        producer_->fail(code);
    }
    if (producer_->has_failed() || !oversized_.empty()) wake_();
  }

  connector::sink_status poll(std::vector<connector::outcome>& outcomes) override {
    for (const auto* const event : std::exchange(oversized_, {}))
      outcomes.push_back({event, connector::verdict::rejected,
                          "its " + std::to_string(event->body.size()) + " bytes exceed message.max.bytes"});
    // A broker rejects whole batches, so an error in a report is never held against a single event.
    return producer_->poll([&](const void* tag, rd_kafka_resp_err_t code) {
      if (code != RD_KAFKA_RESP_ERR_NO_ERROR)
        producer_->fail(code);
      else if (!producer_->has_failed())
        outcomes.push_back({static_cast<const connector::message*>(tag)});
    });
  }

 private:
  const std::unique_ptr<producer> producer_;
  const std::function<void()> wake_;
  connector::header_builder header_builder_;
  std::vector<connector::header> headers_;  ///< the content type, then those of the latest event
  std::vector<const connector::message*> oversized_;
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
