// A webhook endpoint. Its owner says where which events go; the courier (protocols/webhook) reports how far they have come.
//
//     paused <── pause ── active ── 410, or five days of failures ──> disabled
//            ── resume ─>        <────────────── resume ─────────────
//
// The node also pauses an endpoint whose maker has lost the permissions for it. The next user to update or resume it
// becomes its maker.
//
// Each report begins a new round, and so does whatever makes a courier's plans void. A report counts only in the round that
// its courier knows: of two nodes that both believe that they lead, one is told to read the state again.

#include "protocols/webhook/domain/contracts/endpoint.hpp"

#include <algorithm>
#include <chrono>

#include "protocols/webhook/domain/contracts/attempt.hpp"
#include "protocols/webhooks_aggregates.hpp"
#include "runtime/common/rolling_upgrade.hpp"

namespace bv::webhooks::endpoint {
namespace {

using decision = result<std::vector<event>>;

constexpr std::size_t missed_max = 1000;
constexpr duration failing_max = std::chrono::days{5};
/// Longer than any pause between two tries of one event.
constexpr duration streak = std::chrono::hours{12};

/// The failures since the last success.
struct failures {
  timestamp since, streak_since, last_at;

  /// Those of the state, with what is reported.
  static failures of(const state& now, const report& news) {
    failures all{now.failing_since, now.streak_since, now.last_failure_at};
    for (const auto& tried : news.attempts) {
      if (succeeded(tried)) {
        all.since = all.streak_since = {};
        continue;
      }
      if (all.since == timestamp{} || tried.at - all.last_at > streak) all.streak_since = tried.at;
      if (all.since == timestamp{}) all.since = tried.at;
      all.last_at = tried.at;
    }
    return all;
  }

  /// One bad event is given up long before, and the first failure after a quiet week proves nothing yet.
  [[nodiscard]] bool are_hopeless() const {
    return since != timestamp{} && last_at - since >= failing_max && last_at - streak_since >= streak;
  }
};

aimed aim_of(const auto& wish, const runtime::context& about) {
  return {
      wish.url,   wish.events,   wish.description.value_or(""), wish.tell.value_or(""), std::string(about.principal),
      wish.hears, wish.maker_key};
}

decision on(const state&, const create& wish, const runtime::context& about) {
  if (about.version > 0) return rejected("webhook_exists", "an existing or removed webhook endpoint has this id");
  return std::vector<event>{created{about.now, wish.secret}, aim_of(wish, about)};
}

decision on(const state& now, const change& wish, const runtime::context& about) {
  std::vector<event> events{aim_of(wish, about)};
  if (!now.paused_for.empty()) events.emplace_back(resumed{});
  return events;
}

/// The same again must not push out the secret that receivers still have.
decision on(const state& now, const rotate& wish, const runtime::context& about) {
  if (wish.secret == now.secret) return std::vector<event>{};
  return std::vector<event>{rotated{wish.secret, about.now + std::chrono::seconds{wish.overlap_seconds}}};
}

decision on(const state& now, const pause&, const runtime::context&) {
  return now.status == webhook_status::active ? std::vector<event>{paused{}} : std::vector<event>{};
}

/// The check that led to this command is void if the endpoint has been taken over since.
decision on(const state& now, const pause_unauthorized& cmd, const runtime::context&) {
  const bool applies = now.status == webhook_status::active && cmd.maker == now.maker && cmd.maker_key == now.maker_key;
  return applies ? std::vector<event>{paused{"maker_unauthorized"}} : std::vector<event>{};
}

/// An ordinary resume keeps the maker: otherwise an endpoint would outlive its maker's dismissal just because a
/// colleague once resumed it.
decision on(const state& now, const resume& cmd, const runtime::context& about) {
  const bool unauthorized = !now.paused_for.empty();
  const bool erased = now.status == webhook_status::disabled && now.disabled_for == "secret_erased";
  const auto unreadable = std::ranges::find_if(
      now.hears, [&](const std::string& type) { return std::ranges::count(cmd.readable, type) == 0; });
  if ((unauthorized || erased) && unreadable == now.hears.end())
    return std::vector<event>{
        aimed{now.url, now.events, now.description, now.tell, std::string(about.principal), now.hears, cmd.maker_key},
        resumed{}};
  if (unauthorized)
    return rejected("takeover_denied",
                    "to take this endpoint over, you must be permitted to read the events of every " + *unreadable +
                        "; or update its event filter");
  const bool waits = now.status != webhook_status::active || !now.live.retries.empty() || !now.replayed.retries.empty();
  return waits ? std::vector<event>{resumed{}} : std::vector<event>{};
}

decision on(const state&, const replay& wish, const runtime::context&) {
  if (wish.after.value_or("").empty() && wish.since == timestamp{} && !wish.only_missed && !wish.from_beginning)
    return malformed("replay_unbounded", "specify where the replay starts: after, since, fromBeginning or onlyMissed");
  if (wish.before != timestamp{} && wish.before <= wish.since)
    return malformed("window_empty", "`before` has to be later than `since`", "before");
  auto window = wish;
  window.ids.clear();
  return std::vector<event>{replay_asked{std::move(window)}};
}

decision on(const state& now, const cancel_replay&, const runtime::context& ctx) {
  if (!now.replay) return std::vector<event>{};
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  return std::vector<event>{replay_cancelled{}};
}

result<void> require_missed(const state& now, const std::vector<std::string>& ids) {
  const auto absent = std::ranges::find_if(ids, [&](const auto& id) { return !now.missed.find(id); });
  if (absent == ids.end()) return {};
  return unknown("dead_letter_unknown", "there is no missed event '" + *absent + "'", "ids");
}

decision on(const state& now, const replay_dead_letters& cmd, const runtime::context& ctx) {
  const auto ids = cmd.ids.value_or(std::vector<std::string>{});
  BV_TRY(require_missed(now, ids));
  if (now.replay) return rejected("replay_running", "another replay is running; wait for it to end, or cancel it");
  if (now.missed.empty()) return std::vector<event>{};
  if (!ids.empty()) BV_TRY(common::require_no_nodes_of_0_2(ctx));  // such a node would send all missed events
  return std::vector<event>{replay_asked{{.only_missed = true, .ids = ids}}};
}

decision on(const state& now, const discard_dead_letters& cmd, const runtime::context& ctx) {
  auto ids = cmd.ids.value_or(std::vector<std::string>{});
  BV_TRY(require_missed(now, ids));
  if (!cmd.ids)
    for (const auto& missed : now.missed) ids.push_back(missed.id);
  if (ids.empty()) return std::vector<event>{};
  BV_TRY(common::require_no_nodes_of_0_2(ctx));
  return std::vector<event>{dead_letters_discarded{std::move(ids)}};
}

decision on(const state&, const remove&, const runtime::context&) { return std::vector<event>{removed{}}; }

std::string reason_to_disable(const state& now, const report& news) {
  if (news.gone) return "gone";
  if (news.secret_erased) return "secret_erased";
  return failures::of(now, news).are_hopeless() ? "failing" : "";
}

decision on(const state& now, const report& news, const runtime::context&) {
  if (news.round != now.round) return rejected("report_stale", "the endpoint has changed; read it again");
  std::vector<event> events{progressed{news}};
  if (!news.loss.empty()) events.push_back(events_lost{now.url, now.tell, news.loss});
  if (now.status == webhook_status::disabled) return events;
  if (auto reason = reason_to_disable(now, news); !reason.empty())
    events.push_back(disabled{now.url, now.tell, std::move(reason)});
  else if (news.delivered > 0 && !now.disabled_for.empty())
    events.push_back(recovered{now.url, now.tell});
  return events;
}

/// What has failed so far, says nothing about a receiver that was mended or moved.
void begin_anew(state& now) {
  now.failing_since = now.streak_since = now.quiet_until = {};
  for (auto* const track : {&now.live, &now.replayed})
    for (auto& one : track->retries) one = {one.entity, one.version, one.last_version};
  ++now.round;
}

void apply(state& now, const created& fact) {
  now.created_at = fact.at;
  now.secret = fact.secret;
}
void apply(state& now, const aimed& fact) {
  now.url = fact.url;
  now.events = fact.events;
  now.description = fact.description;
  now.tell = fact.tell;
  now.maker = fact.maker;
  now.hears = fact.hears;
  now.maker_key = fact.maker_key;
  begin_anew(now);
}
void apply(state& now, const rotated& fact) {
  now.former_secret = std::exchange(now.secret, fact.secret);
  now.former_secret_until = fact.former_until;
}
void apply(state& now, const paused& fact) {
  now.status = webhook_status::paused;
  now.paused_for = fact.reason;
}
void apply(state& now, const resumed&) {
  now.status = webhook_status::active;
  now.paused_for.clear();
  begin_anew(now);
}
void apply(state& now, const replay_asked& fact) {
  now.replay = fact.replay;
  now.replayed = {};
  ++now.round;
}
void apply(state& now, const replay_cancelled&) {
  now.replay.reset();
  now.replayed = {};
  ++now.round;
}
void apply(state& now, const dead_letters_discarded& fact) {
  for (const auto& id : fact.ids) now.missed.erase(id);
}
void apply(state& now, const removed&) { now = {.removed = true}; }
void apply(state& now, const progressed& fact) {
  const auto& news = fact.report;
  const auto failing = failures::of(now, news);
  now.failing_since = failing.since;
  now.streak_since = failing.streak_since;
  now.last_failure_at = failing.last_at;
  now.live = news.live;
  now.replayed = news.replayed.value_or(progress{});
  if (!news.replayed) now.replay.reset();
  for (const auto& id : news.arrived) now.missed.erase(id);
  for (const auto& one : news.given_up) now.missed.put(one);
  while (now.missed.size() > missed_max) now.missed.erase(std::string(now.missed.front().id));
  now.delivered += news.delivered;
  now.failed += news.failed;
  now.quiet_until = news.quiet_until;
  ++now.round;
}
void apply(state& now, const disabled& fact) {
  now.status = webhook_status::disabled;
  now.disabled_for = fact.reason;
}
void apply(state& now, const recovered&) { now.disabled_for.clear(); }
void apply(state& now, const events_lost& fact) { now.last_loss = fact.detail; }

}  // namespace

result<std::vector<event>> decide(const state& now, const command& asked, const runtime::context& about) {
  if ((about.version == 0 || now.removed) && !std::holds_alternative<create>(asked))
    return unknown("webhook_unknown", "there is no webhook endpoint " + std::string(about.self.id()));
  return std::visit([&](const auto& one) { return on(now, one, about); }, asked);
}

void evolve(state& now, const event& happened) {
  std::visit([&](const auto& one) { apply(now, one); }, happened);
}

}  // namespace bv::webhooks::endpoint

std::unique_ptr<bv::runtime::aggregate_type> bv::webhooks::make_endpoint() {
  return std::make_unique<runtime::typed_aggregate<endpoint::contract>>();
}
