#include "protocols/notifications/sender.hpp"

#include "runtime/log/interest_in.hpp"
#include "runtime/shard_of.hpp"

namespace bv::notifications {
namespace {

using namespace std::chrono_literals;

constexpr unsigned courier_threads = 4;
constexpr std::size_t letters_taken_max = 64, news_page_bytes_max = 256 * 1024;
constexpr duration rest_after_failure = 1s, outbox_current_within = 1s;

bool is_setback(const letter::delivery& one) {
  return one.outcome == letter::outcome::deferred || one.outcome == letter::outcome::refused;
}

}  // namespace

sender::sender(runtime::gateway& entities, runtime::event_log& log, const courier& by, const edge::environment& around)
    : entities_(entities),
      log_(log),
      courier_(by),
      around_(around),
      wanted_{runtime::interest_in<letter::contract, letter::came_due>()},
      read_until_(log.shard_count()),
      couriers_(courier_threads, letters_taken_max),
      turns_(
          log, [kinds = runtime::event_kinds::of(wanted_)](const auto& grown) { return kinds.may_share(grown); },
          [this] { return turn(); }) {
  turns_.wake();
}

std::optional<duration> sender::turn() {
  {
    const std::lock_guard lock(guard_);
    if (const auto left = resting_until_ - std::chrono::steady_clock::now(); left > 0s) return left;
  }
  record_the_rest();
  if (has_news()) must_look_ = true;
  if (must_look_.exchange(false) && !look_into_outbox()) rest();
  return std::nullopt;
}

/// A turn may be woken by other events, which must not cost a question to the whole cluster.
bool sender::has_news() {
  bool news = false;
  for (std::uint16_t number = 0; number < read_until_.size(); ++number) {
    const storage::shard_id shard{number};
    const auto before = std::exchange(read_until_[number], std::nullopt);
    if (!log_.led_here(shard)) continue;
    const auto end = log_.end(shard);
    read_until_[number] = end;
    news = news || !before;
    if (news || *before == end) continue;
    const auto page = log_.read(shard, *before, news_page_bytes_max, wanted_);
    news = !page || !page->events.empty() || !page->at_end;
  }
  return news;
}

result<void> sender::look_into_outbox() {
  const auto current = access::wait_for<result<void>>(
      [&](auto done) { entities_.when_current(edge::machine_time() + outbox_current_within, done); });
  std::optional<std::string> cursor;
  do {
    BV_ASSIGN(const auto page, courier_.letters.due(cursor));
    for (const auto& row : page.items) {
      const auto which = entity_key::trusted(row.tenant, letter::contract::reflection().name(), row.id);
      if (read_until_[runtime::shard_of(which, read_until_.size()).value] && !take(which)) return {};
    }
    cursor = page.next_cursor;
  } while (cursor && !stopping_);
  return current;
}

/// False if there is no room; when there is again, release() asks for another look.
bool sender::take(const entity_key& which) {
  const std::lock_guard lock(guard_);
  if (taken_.size() >= letters_taken_max) return false;
  if (taken_.insert(which).second && !couriers_.run([this, which] { send(which); })) taken_.erase(which);
  return true;
}

void sender::send(const entity_key& which) {
  if (stopping_ || !log_.led_here(runtime::shard_of(which, log_.shard_count()))) return release(which);
  const auto made = courier_.attempt(which);
  if (!made) rest();
  if (!made || !*made) return release(which);
  const auto& deliveries = (*made)->deliveries;
  const auto setback = std::ranges::find_if(deliveries, is_setback);
  if (setback != deliveries.end())
    around_.warn("a notification was not delivered", {{"letter", which.text()}, {"why", setback->why}});
  {
    const std::lock_guard lock(guard_);
    ++(setback == deliveries.end() ? attempts_ : setbacks_);
  }
  record(which, **made);
}

/// What can't be recorded now is kept: to forget it would be to send it again.
void sender::record(const entity_key& which, const letter::record_attempt& made) {
  if (access::records(entities_).tell<letter::contract>(which.tenant(), which.id(), made, {})) return release(which);
  {
    const std::lock_guard lock(guard_);
    unrecorded_.emplace(which, made);
  }
  rest();
}

void sender::record_the_rest() {
  std::unique_lock lock(guard_);
  const auto all = std::exchange(unrecorded_, {});
  lock.unlock();
  for (const auto& [which, made] : all)
    if (!couriers_.run([this, which = which, made = made] { record(which, made); })) release(which);
}

/// It may have come due again meanwhile, and others may have found no room.
void sender::release(const entity_key& which) {
  const std::lock_guard lock(guard_);
  taken_.erase(which);
  if (taken_.size() > letters_taken_max / 2) return;
  must_look_ = true;
  turns_.wake();
}

void sender::rest() {
  const std::lock_guard lock(guard_);
  resting_until_ = std::chrono::steady_clock::now() + rest_after_failure;
  must_look_ = true;
  turns_.wake();
}

void sender::measure(edge::metrics& page) const {
  const std::lock_guard lock(guard_);
  page.counters("post_attempts_total", "Notification delivery attempts, by whether a channel failed.", "outcome",
                {{"ok", static_cast<double>(attempts_)}, {"failed", static_cast<double>(setbacks_)}});
}

void sender::stop() {
  stopping_ = true;
  turns_.stop();
  couriers_.stop();
}

}  // namespace bv::notifications
