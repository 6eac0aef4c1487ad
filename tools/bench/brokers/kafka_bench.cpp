// The broker is librdkafka's mock cluster, in this process, for the connector and for the baseline.
#include "tools/bench/brokers/kafka_bench.hpp"

#include "protocols/kafka/client.hpp"
// It needs the declarations of rdkafka.h.
#include <librdkafka/rdkafka_mock.h>

#include <map>
#include <span>

#include "protocols/connector/sink.hpp"
#include "protocols/kafka/properties.hpp"

#include "tools/bench/brokers/connector_bench.hpp"

namespace bv::bench {
namespace {

constexpr const char* kafka_topic = "bench";
constexpr int kafka_partitions = 8, kafka_timeout_ms = 30'000;
constexpr std::int64_t kafka_sample_per_partition = 1000;  ///< the mock keeps only the last 5 MiB of a partition

using kafka_message_ptr = std::unique_ptr<rd_kafka_message_t, kafka::deleter<rd_kafka_message_destroy>>;

/// A record of the connector, with its headers already parsed.
struct kafka_sample {
  kafka_message_ptr message;
  const rd_kafka_headers_t* headers = nullptr;
};

result<void> kafka_succeeded(rd_kafka_resp_err_t code) {
  if (code == RD_KAFKA_RESP_ERR_NO_ERROR) return {};
  return check_failed(rd_kafka_err2str(code));
}

class mock_kafka final : public bench_broker {
 public:
  result<void> start() {
    BV_ASSIGN(host_, kafka::client::make(RD_KAFKA_PRODUCER, {}, {}));
    cluster_.reset(rd_kafka_mock_cluster_new(host_->handle(), 1));
    if (!cluster_) return check_failed("the mock cluster did not start");
    BV_TRY(kafka_succeeded(rd_kafka_mock_topic_create(cluster_.get(), kafka_topic, kafka_partitions, 1)));
    address_ = rd_kafka_mock_cluster_bootstraps(cluster_.get());
    BV_ASSIGN(reader_, kafka::client::make(RD_KAFKA_CONSUMER, {{"bootstrap.servers", address_}}, {}));
    return {};
  }

  [[nodiscard]] std::string node_config() const override {
    return "[kafka]\nbrokers = ['" + address_ + "']\n[kafka.out.bench]\nevents = ['cart']\ntopic = '" + kafka_topic +
           "'\n";
  }

  result<std::uint64_t> message_count() override {
    BV_ASSIGN(const auto ends, end_offsets());
    std::uint64_t count = 0;
    for (const auto& end : std::span(ends->elems, kafka_partitions)) count += static_cast<std::uint64_t>(end.offset);
    return count;
  }

  result<void> read_sample() override {
    BV_ASSIGN(const auto ends, end_offsets());
    const kafka::topic_ptr topic(rd_kafka_topic_new(reader_->handle(), kafka_topic, nullptr));
    std::vector<std::vector<kafka_message_ptr>> partitions;
    for (const auto& end : std::span(ends->elems, kafka_partitions)) {
      auto& messages = partitions.emplace_back();
      const auto count = std::min(end.offset, kafka_sample_per_partition);
      rd_kafka_consume_start(topic.get(), end.partition, end.offset - count);
      while (std::ssize(messages) < count && (messages.empty() || messages.back()))
        messages.emplace_back(rd_kafka_consume(topic.get(), end.partition, kafka_timeout_ms));
      rd_kafka_consume_stop(topic.get(), end.partition);
      BV_TRY(check_order(messages));
    }
    for (std::size_t i = 0; i < kafka_sample_per_partition; ++i)
      for (auto& messages : partitions) {
        if (i >= messages.size()) continue;
        rd_kafka_headers_t* headers = nullptr;
        BV_TRY(kafka_succeeded(rd_kafka_message_headers(messages[i].get(), &headers)));
        sample_.push_back({std::move(messages[i]), headers});
      }
    return {};
  }

  result<void> produce(std::uint64_t count) override {
    BV_ASSIGN(const auto bare,
              kafka::client::make(RD_KAFKA_PRODUCER, kafka::event_producer_properties({.brokers = {address_}}), {}));
    const kafka::topic_ptr topic(rd_kafka_topic_new(bare->handle(), kafka_topic, nullptr));
    for (std::uint64_t sent = 0, confirmed = 0; confirmed < count;) {
      const bool may_send = sent < count && sent - confirmed < connector::sink_limits{}.window_messages;
      if (may_send) {
        BV_TRY(send(*bare, topic, sample_[sent++ % sample_.size()]));
        continue;
      }
      const kafka::event_ptr event(rd_kafka_queue_poll(bare->events(), kafka_timeout_ms));
      if (!event) return check_failed("the baseline got no delivery report");
      BV_TRY(kafka_succeeded(rd_kafka_event_error(event.get())));
      confirmed += rd_kafka_event_message_count(event.get());
    }
    return {};
  }

 private:
  result<kafka::partition_list_ptr> end_offsets() {
    kafka::partition_list_ptr ends(rd_kafka_topic_partition_list_new(kafka_partitions));
    for (int partition = 0; partition < kafka_partitions; ++partition)
      rd_kafka_topic_partition_list_add(ends.get(), kafka_topic, partition)->offset = RD_KAFKA_OFFSET_END;
    BV_TRY(kafka_succeeded(rd_kafka_offsets_for_times(reader_->handle(), ends.get(), kafka_timeout_ms)));
    return ends;
  }

  static result<void> check_order(const std::vector<kafka_message_ptr>& messages) {
    constexpr std::string_view field = "\"version\":";
    std::map<std::string_view, std::uint64_t> versions;
    for (const auto& message : messages) {
      if (!message || message->err != RD_KAFKA_RESP_ERR_NO_ERROR) return check_failed("a record could not be read");
      const std::string_view body(static_cast<const char*>(message->payload), message->len);
      const auto found = body.find(field);
      if (found == std::string_view::npos) return check_failed("a record has no version");
      const auto version = std::stoull(std::string(body.substr(found + field.size(), 20)));
      auto& previous = versions[{static_cast<const char*>(message->key), message->key_len}];
      if (previous != 0 && version != previous + 1) return check_failed("an event is missing or out of order");
      previous = version;
    }
    return {};
  }

  static result<void> send(const kafka::client& bare, const kafka::topic_ptr& topic, const kafka_sample& sample) {
    const auto& message = *sample.message;
    return kafka_succeeded(rd_kafka_producev(bare.handle(), RD_KAFKA_VTYPE_RKT, topic.get(), RD_KAFKA_VTYPE_KEY,
                                             message.key, message.key_len, RD_KAFKA_VTYPE_VALUE, message.payload,
                                             message.len, RD_KAFKA_VTYPE_HEADERS, rd_kafka_headers_copy(sample.headers),
                                             RD_KAFKA_VTYPE_END));
  }

  std::unique_ptr<kafka::client> host_;
  std::unique_ptr<rd_kafka_mock_cluster_t, kafka::deleter<rd_kafka_mock_cluster_destroy>> cluster_;
  std::string address_;
  std::unique_ptr<kafka::client> reader_;
  std::vector<kafka_sample> sample_;
};

}  // namespace

result<bench_result> run_kafka(const bench_options& options) {
  mock_kafka broker;
  BV_TRY(broker.start());
  return run_connector_bench(options, "kafka", "a bare librdkafka producer with the same records and settings", broker,
                             /*round_count=*/9);
}

}  // namespace bv::bench
