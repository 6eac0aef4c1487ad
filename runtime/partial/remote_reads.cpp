#include "runtime/partial/remote_reads.hpp"

#include <algorithm>
#include <utility>

#include "runtime/partial/event_coding.hpp"

namespace bv::runtime {
namespace {

constexpr std::string_view page_service = "log/page", history_service = "log/history", epoch_service = "log/epoch";

/// A replica reads on until it has a page of wanted events, or has read this many pages.
constexpr unsigned scanned_pages_max = 64;
constexpr std::size_t remote_page_bytes_max = std::size_t{4} << 20;
/// The pages that actors may have requested: of all shards together, but at least so many of each.
constexpr std::size_t pending_pages_max = 256, pending_pages_per_shard_min = 8;

error log_pending(storage::shard_id shard) {
  return {error_kind::unavailable, "log_pending", "the events are being fetched from another node; retry",
          "shard " + std::to_string(shard.value), 100};
}

bool is_temporary(const result<shared_bytes>& response) {
  return !response &&
         (response.error().kind == error_kind::unavailable || response.error().kind == error_kind::overloaded);
}

/// The response has the events, and then the page's end in eight bytes.
result<bytes> serve_page(event_log& log, storage::shard_id shard, storage::decoder in) {
  const bool passes_dropped = in.varint() != 0;
  const auto wanted = take_interests(in);
  const auto size_bytes_max = std::min<std::size_t>(in.varint(), remote_page_bytes_max);
  const storage::event_offset after{in.varint()}, end{in.varint()};
  if (!in.ok) return failure(malformed_message());
  bytes response;
  auto through = after;
  for (unsigned pages = 0; pages < scanned_pages_max && through < end; ++pages) {
    const auto page = passes_dropped ? log.borrow_kept(shard, through, size_bytes_max, wanted)
                                     : log.borrow(shard, through, size_bytes_max, wanted);
    if (!page && through == after) return failure(page.error());
    if (!page || page->through == through) break;
    through = std::min(page->through, end);
    for (const auto& event : page->events) {
      if (event.offset > through) break;
      put_event(response, event);
      // Small events are many times larger here than in their batch, where they share their record's metadata.
      if (response.size() >= remote_page_bytes_max) through = event.offset;
    }
    if (!response.empty() && response.size() >= size_bytes_max) break;
  }
  if (through == after) return failure(shard_unavailable(shard));  // this replica is behind
  storage::put_fixed(response, through.value);
  return response;
}

result<bytes> serve_history(event_log& log, storage::decoder in) {
  BV_ASSIGN(const auto entity, entity_key::parse(in.prefixed()));
  const auto count_max = in.varint(), after_version = in.varint();
  if (!in.ok) return failure(malformed_message());
  BV_ASSIGN(const auto events, log.history(entity, after_version, count_max));
  bytes response(1, '\0');  // whether there are more
  for (const auto& event : events) {
    if (response.size() >= remote_page_bytes_max) {
      response.front() = 1;
      break;
    }
    put_event(response, borrowed_from(event));
  }
  return response;
}

}  // namespace

void serve_log_reads(shard_calls& calls, event_log& log) {
  calls.serve(std::string(page_service), [&log](storage::shard_id shard, const bytes& request, const auto& done) {
    done(serve_page(log, shard, storage::decoder(request)));
  });
  calls.serve(std::string(history_service), [&log](storage::shard_id, const bytes& request, const auto& done) {
    done(serve_history(log, storage::decoder(request)));
  });
  calls.serve(std::string(epoch_service), [&log](storage::shard_id shard, const bytes& request, const auto& done) {
    done(log.end_of_epoch(shard, storage::decoder(request).varint()).map([](storage::event_offset end) {
      bytes response;
      storage::put_varint(response, end.value);
      return response;
    }));
  });
}

remote_reads::remote_reads(storage::shard_id shard, std::size_t shard_count, shard_calls& calls, waker wake)
    : shard_(shard),
      pages_max_(static_cast<std::ptrdiff_t>(std::max(pending_pages_max / shard_count, pending_pages_per_shard_min))),
      calls_(calls),
      wake_(std::move(wake)) {}

result<borrowed_page> remote_reads::page(const page_request& request) {
  pending_read read{.key = {}, .position = request.after.value, .end = request.end, .kinds = {}};
  read.kinds = event_kinds::of(request.wanted);
  read.is_page = request.size_bytes_max > 1;  // a bisection repeats all its earlier reads
  storage::put_varint(read.key, request.passes_dropped ? 1 : 0);
  put_interests(read.key, request.wanted);
  auto message = read.key;
  for (const auto number : {std::uint64_t{request.size_bytes_max}, request.after.value, request.end.value})
    storage::put_varint(message, number);
  // A reader that merges shards reads this page again if another shard's is pending.
  BV_ASSIGN(auto response, fetch(page_service, std::move(message), read));
  if (response->size() < sizeof(std::uint64_t)) return failure(malformed_message());
  const auto events_size = response->size() - sizeof(std::uint64_t);
  BV_ASSIGN(auto events, take_events(bytes_view(*response).substr(0, events_size), shard_));
  const storage::event_offset through{
      storage::decoder(bytes_view(*response).substr(events_size)).fixed<std::uint64_t>()};
  return borrowed_page{.events = std::move(events), .through = through, .owners = {std::move(response)}};
}

result<std::vector<logged_event>> remote_reads::history(const entity_key& entity, std::uint64_t after_version,
                                                        std::size_t count_max, storage::event_offset end) {
  const event_interest type{std::string(entity.type())};
  std::vector<logged_event> found;
  std::vector<pending_read> used;
  for (bool has_more = true; has_more;) {
    auto& read = used.emplace_back(pending_read{.key = {}, .position = after_version, .end = end, .kinds = {}});
    read.kinds = event_kinds::of({&type, 1});
    storage::put_prefixed(read.key, entity.text());
    storage::put_varint(read.key, count_max - found.size());
    auto message = read.key;
    storage::put_varint(message, after_version);
    BV_ASSIGN(const auto response, fetch(history_service, std::move(message), read));
    if (response->empty()) return failure(malformed_message());
    BV_ASSIGN(const auto events, take_events(bytes_view(*response).substr(1), shard_));
    for (const auto& event : events) BV_TRY(copy_event(event, found.emplace_back()));
    has_more = response->front() != 0 && !events.empty();
    if (has_more) after_version = events.back().version;
  }
  for (const auto& read : used) forget(read.key, read.position);
  // The reader may have been woken for a newer event while it waited for this response.
  if (used.back().end < end) wake_(used.back().kinds);
  return found;
}

result<storage::event_offset> remote_reads::end_of_epoch(std::uint64_t epoch) {
  pending_read read{.key = bytes(epoch_service), .position = epoch, .end = {}, .kinds = event_kinds::all()};
  bytes message;
  storage::put_varint(message, epoch);
  BV_ASSIGN(const auto response, fetch(epoch_service, std::move(message), read));
  return storage::event_offset{storage::decoder(*response).varint()};
}

result<shared_bytes> remote_reads::fetch(std::string_view service, bytes request, pending_read& read) {
  if (calls_.may_wait()) {
    BV_ASSIGN(auto response, calls_.call_and_wait(shard_, service, std::move(request)));
    return std::make_shared<const bytes>(std::move(response));
  }
  std::unique_lock lock(mutex_);
  for (auto& known : reads_) {
    if (known.position != read.position || known.key != read.key) continue;
    if (!known.response || is_temporary(*known.response)) return failure(log_pending(shard_));
    read.end = known.end;
    known.was_delivered = true;
    auto response = *known.response;
    const auto rejected = known.is_page ? std::exchange(rejected_kinds_, std::nullopt) : std::nullopt;
    lock.unlock();
    if (rejected) wake_(*rejected);  // there is room for another page now
    return response;
  }
  if (!make_room(read)) {
    (rejected_kinds_ ? *rejected_kinds_ : rejected_kinds_.emplace()).add(read.kinds);
    return failure(log_pending(shard_));
  }
  read.number = next_number_++;
  reads_.push_back(read);
  lock.unlock();
  calls_.call(shard_, service, std::move(request),
              [weak = weak_from_this(), number = read.number](result<bytes> response) {
                if (const auto self = weak.lock()) self->on_response(number, std::move(response));
              });
  return failure(log_pending(shard_));
}

bool remote_reads::make_room(const pending_read& read) {
  if (!read.is_page) return reads_.size() < reads_max;
  // The reader has moved on, so its previous page is not needed any more.
  std::erase_if(reads_, [&](const pending_read& known) { return known.was_delivered && known.key == read.key; });
  if (std::ranges::count(reads_, true, &pending_read::is_page) < pages_max_) return reads_.size() < reads_max;
  // A reader that has not come for its page since the last expire() may be gone.
  const auto unused = std::ranges::find_if(reads_, [](const pending_read& known) {
    return known.is_page && known.response && !is_temporary(*known.response) &&
           (known.was_delivered || known.responded_ms);
  });
  if (unused == reads_.end()) return false;
  reads_.erase(unused);
  return true;
}

void remote_reads::on_response(std::uint64_t number, result<bytes> response) {
  event_kinds kinds;
  {
    const std::lock_guard lock(mutex_);
    const auto read = std::ranges::find(reads_, number, &pending_read::number);
    if (read == reads_.end()) return;
    read->response = std::move(response).map([](bytes data) { return std::make_shared<const bytes>(std::move(data)); });
    if (is_temporary(*read->response)) return;  // expire() wakes its reader after a pause
    kinds = read->kinds;
  }
  wake_(kinds);
}

void remote_reads::forget(const bytes& key, std::uint64_t position) {
  const std::lock_guard lock(mutex_);
  std::erase_if(reads_,
                [&](const auto& read) { return read.response && read.position == position && read.key == key; });
}

void remote_reads::expire(std::uint64_t now_ms) {
  std::optional<event_kinds> kinds;
  {
    const std::lock_guard lock(mutex_);
    kinds = std::exchange(rejected_kinds_, std::nullopt);
    for (auto& read : reads_)
      if (read.response && !read.responded_ms) read.responded_ms = now_ms;
    std::erase_if(reads_, [&](const pending_read& read) {
      if (!read.response || !read.responded_ms) return false;
      if (!is_temporary(*read.response)) return now_ms >= *read.responded_ms + kept_ms_max;
      if (now_ms < *read.responded_ms + retry_after_ms) return false;
      (kinds ? *kinds : kinds.emplace()).add(read.kinds);
      return true;
    });
  }
  if (kinds) wake_(*kinds);
}

}  // namespace bv::runtime
