#include "protocols/rpc/local/log_follower.hpp"

#include <algorithm>
#include <chrono>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "protocols/edge/members/member_index.hpp"
#include "protocols/rpc/follower_call.hpp"
#include "runtime/log/log_thread.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::rpc {
namespace {

/// What is read of a shard's log for one call.
constexpr std::size_t page_size_bytes_max = std::size_t{256} << 10;
/// Events that nobody wanted wake nobody: so often the cursors go past them.
constexpr duration between_moves = std::chrono::seconds{1};

}  // namespace

struct log_follower::parts {
  struct following {
    edge::caller hearer;
    edge::event_filter wanted;
    runtime::event_kinds kinds;
    result<runtime::log_cursor> at;
    std::shared_ptr<follower_call> who;
    std::shared_ptr<edge::stream_membership> members;  ///< of `wanted`
    bool greeted = false, moved = false;               // past events that are not wanted
    bool skips_dropped = false;
    edge::lease place = {};  ///< of the node's streams
    bool waits = false;      ///< for another node
  };

  explicit parts(edge::door& in) : door(in), events(in.log().events) {}

  edge::door& door;
  runtime::event_log& events;
  std::mutex guard;
  std::vector<std::shared_ptr<following>> all;
  runtime::log_thread thread{events, [this](const auto& grown) { return wakes(grown); }, [this] { return turn(); }};

  bool wakes(const runtime::event_kinds& grown);
  std::optional<duration> turn();
  bool feed(following& one);
};

bool log_follower::parts::wakes(const runtime::event_kinds& grown) {
  const std::lock_guard lock(guard);
  return std::ranges::any_of(all, [&](const auto& one) { return one->kinds.may_share(grown); });
}

std::optional<duration> log_follower::parts::turn() {
  std::vector<std::shared_ptr<following>> now;
  {
    const std::lock_guard lock(guard);
    std::erase_if(all, [](const auto& one) { return one->who->left(); });
    now = all;
  }
  if (now.empty()) return std::nullopt;
  bool more = false;
  for (const auto& one : now) more |= feed(*one);
  if (more) return duration::zero();
  return std::ranges::any_of(now, [](const auto& one) { return one->waits; }) ? runtime::deferred_read_delay
                                                                              : between_moves;
}

/// A page of each shard that has more. True if there is still something.
bool log_follower::parts::feed(following& one) {
  const auto tell = [&](std::vector<runtime::logged_event> what) {
    one.who->call(followed_events{std::move(what), to_text(*one.at)});
  };
  const auto end = [&](const error& why) {
    one.who->call(failure(why));
    return false;
  };
  if (!one.at) return end(one.at.error());
  if (const auto in_time = door.callers().check_time(one.hearer); !in_time) return end(in_time.error());
  const auto postpone_or_end = [&](const error& why) {
    one.waits = runtime::is_deferred(why);
    return !one.waits && !edge::is_members_lag(why) && end(why);
  };
  if (!one.greeted) {
    const auto resumed = runtime::without_waiting([&] { return runtime::move_to_current_epoch(events, *one.at); });
    if (!resumed) return postpone_or_end(resumed.error());
    one.greeted = true;
    tell({});
  }
  const auto refresh = [&](const runtime::log_cursor& needed) {
    return runtime::without_waiting(
        [&] { return edge::refresh_membership(door.log().members, one.members.get(), needed); });
  };
  if (one.members) one.members->position = *one.at;
  if (const auto known = one.members ? refresh(ends_of(events)) : result<void>(); !known)
    return postpone_or_end(known.error());
  bool spoke = false;
  auto delivered = *one.at;
  const auto take = [&](runtime::event_page& page) -> result<void> {
    BV_TRY(refresh(*one.at));
    std::erase_if(page.events, [&](const auto& event) { return !one.wanted.shows(event); });
    for (auto& event : page.events) {
      const nonblocking_scope scope;
      BV_TRY(door.log().redaction.redact(door.contracts().find(event.entity.type()), event, one.wanted.reader()));
    }
    delivered = *one.at;
    one.moved = page.events.empty();
    if (one.moved) return {};
    spoke = true;
    tell(std::move(page.events));
    return {};
  };
  const auto read =
      read_available(events, *one.at, page_size_bytes_max, one.wanted.interests(), take, one.skips_dropped);
  if (!read && edge::is_members_lag(read.error())) {
    one.at = std::move(delivered);
    return false;
  }
  if (!read) return end(read.error());
  one.waits = !read->deferred.empty();
  if (!spoke && !read->more && std::exchange(one.moved, false)) tell({});
  return read->more;
}

log_follower::log_follower(edge::door& in) : parts_(std::make_unique<parts>(in)) {}

log_follower::~log_follower() = default;

std::shared_ptr<void> log_follower::follow(const edge::caller& who, follow_request what,
                                           std::function<void(result<followed_events>)> seen) {
  auto& p = *parts_;
  const auto made = std::make_shared<parts::following>(parts::following{who});
  made->who = std::make_shared<follower_call>(std::move(seen));
  made->skips_dropped = what.skips_dropped;
  // The data directory's owner can follow the log even when clients have all streams, as can anybody in auth mode dev.
  const auto place = who.is().shown == edge::proof::name ? edge::lease() : p.door.hold_stream(who);
  if (const auto cleared = place.and_then([&](const edge::lease&) { return p.door.clear(who, what.wanted); })) {
    made->place = *place;
    made->wanted = cleared->filter();
    made->members = made->wanted.track_membership();
    made->kinds = runtime::event_kinds::of(made->wanted.interests());
    made->at = what.after.empty() ? ends_of(p.events) : p.door.cursor(what.after, "after");
  } else {
    made->at = failure(cleared.error());
  }
  {
    const std::lock_guard lock(p.guard);
    p.all.push_back(made);
  }
  p.thread.wake();
  return follower_call::handle_of(made->who);
}

}  // namespace bv::rpc
