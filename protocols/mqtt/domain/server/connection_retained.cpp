// The retained messages of new subscriptions, in the order of their topics and at the client's pace. They follow what was
// queued before, and later messages wait meanwhile, so that a message never follows a newer one.
#include <algorithm>

#include "protocols/mqtt/domain/server/server.hpp"

namespace bv::mqtt {
namespace {

constexpr std::size_t offered_window_max = 512, offer_bytes_max = std::size_t{256} << 10U;

}  // namespace

void connection::start_scan(const broker::subscription& subscription, const ticket& waiter) {
  auto& reader = broker_->retained();
  const auto cursor = std::make_shared<retained_cursor>(
      retained_cursor{.from = subscription.retained_after.empty() ? "" : subscription.retained_after + '\0',
                      .at_end = reader.is_empty()});
  const bool is_ready = cursor->at_end || reader.is_ready();
  if (scans_.empty()) queued_before_scans_ = subscriber_->queue.size();
  has_stored_before_scans_ = true;
  scans_[subscription.filter] = {
      subscription.retained_through, subscription.retained_through, subscription.retained_after, cursor, {}, is_ready,
      store().rows().has_value()};
  is_scanning_ = true;
  out_.keep_held(true);
  wake();
  if (is_ready) return;
  // The SUBACK waits too, so that the scan starts with the messages that were retained before it.
  const auto pending = waiter.connection != 0 ? waiter : add_response(packet_type::none, 0);
  const auto on_ready = [filter = subscription.filter, cursor](connection& self, const verdict&) {
    const auto found = self.scans_.find(filter);
    if (found == self.scans_.end() || found->second.cursor != cursor) return;
    auto& scan = found->second;
    scan.is_ready = true;
    if (const auto& main = self.broker_->store(main_partition); main.is_partitioned() && scan.through != UINT64_MAX)
      scan.through = main.sequence();
  };
  reader.when_ready([done = await(pending, on_ready)] { done({}); });
}

const broker::sequenced* connection::next_retained(const std::string& filter, retained_scan& scan) {
  if (!scan.page.empty() || scan.cursor->at_end) return scan.page.empty() ? nullptr : &scan.page.front();
  auto page = broker_->retained().read(filter, scan.cursor,
                                       [run = host_.handle_of(id_)] { run([](connection& self) { self.wake(); }); });
  if (!page) return nullptr;
  const bool no_local = session().subscriptions.find(filter)->no_local;
  for (auto& kept : *page)
    if (kept.sequence <= scan.through && !kept.message.topic.empty() && !(no_local && kept.sender == session().number))
      scan.page.push_back(std::move(kept));
  has_more_to_scan_ = scan.page.empty() && !scan.cursor->at_end;  // other connections come first
  return scan.page.empty() ? nullptr : &scan.page.front();
}

void connection::deliver_retained() {
  const bool is_persistent = session().persistent, has_rows = store().rows().has_value();
  const auto is_acknowledged = [](const response& waiting) { return waiting.type != packet_type::suback; };
  if (is_proposing_ || congested_ || !std::ranges::all_of(responses_, is_acknowledged)) return;
  broker::offer offer;
  broker::assign assignment;  // below feature level 7
  std::vector<broker::advance> progress;
  std::size_t size = 0;
  const auto has_room = [&] {
    const auto proposed = offer.entries.size() + assignment.deliveries.size();
    return size < offer_bytes_max && proposed < free_slots(is_persistent ? offered_window_max : out_.window());
  };
  for (; !scans_.empty() && scans_.begin()->second.is_ready; scans_.erase(scans_.begin())) {
    auto& [filter, scan] = *scans_.begin();
    if (scan.reads_rows != has_rows && !scan.cursor->at_end)
      return close(reason::server_busy, "the broker was upgraded; connect again");
    const auto& subscription = *session().subscriptions.find(filter);
    const auto after_before = scan.after;
    while (has_room() && next_retained(filter, scan)) {
      auto kept = scan.page.take();
      scan.after = kept.message.topic;
      broker::delivery delivery{.qos = std::min(kept.message.qos, subscription.qos),
                                .retain = true,
                                .identifiers = identifiers_of(subscription)};
      if (!is_persistent || delivery.qos == 0) {
        out_.add({std::move(delivery), broker_->queues().share(kept.message, {.at = kept.at})});
        out_.send_waiting();
        continue;
      }
      size += size_bytes(kept) + size_bytes(delivery) + scan.after.size();
      if (has_rows) {
        offer.entries.push_back({std::move(kept), std::move(delivery)});
      } else {
        delivery.sequence = kept.sequence;
        delivery.retained_topic = scan.after;
        assignment.deliveries.push_back(std::move(delivery));
      }
    }
    const bool is_done = scan.page.empty() && scan.cursor->at_end;
    if (is_persistent && (is_done || scan.after != after_before))
      progress.push_back({filter, scan.stored_through, is_done ? "" : scan.after});
    if (!is_done) break;
  }
  if (!offer.entries.empty()) propose(*subscriber_, std::move(offer));
  if (!assignment.deliveries.empty()) propose(*subscriber_, std::move(assignment));
  for (auto& step : progress) submit(std::move(step));
}

}  // namespace bv::mqtt
