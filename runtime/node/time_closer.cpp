#include "runtime/node/time_closer.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "runtime/mail_back.hpp"
#include "runtime/replicas/request_forwarder.hpp"

namespace bv::runtime {

time_closer::time_closer(caf::actor_config& config, stamp_tracker& stamps, shard_links* links,
                         commit_fetcher fetch_commit, read_barrier::environment barriers,
                         stamp_bound::environment bound, std::function<duration()> rest)
    : mailed_actor(config),
      stamps_(stamps),
      links_(links),
      self_(links ? links->self().node : node_id{}),
      fetch_commit_(std::move(fetch_commit)),
      rest_(std::move(rest)),
      needs_bound_(std::move(bound.is_needed)),
      bound_(
          *bound.journal,
          [this, in_background = std::move(bound.in_background)](auto work, auto done) {
            in_background([work = std::move(work), finish = mail_back(*this, std::move(done))] {
              work();
              finish();
            });
          },
          [this] { on_bound_raised(); }) {
  if (links_) barrier_.emplace(*this, stamps_, *links_, std::move(barriers));
}

caf::behavior time_closer::make_behavior() {
  if (links_) {
    check_versions();
    close_in_background();
  }
  return {
      [](const run_action& mail) { mail.action(); },
      [this](const want_closed& mail) { want(mail); },
      [this](close_committed& mail) { on_close_committed(std::move(mail)); },
      [this](const peer_link&) { check_versions(); },
      [this](begin_barrier& mail) { barrier_->begin(mail.at_most, std::move(mail.done)); },
      [this](peer_frame& mail) { on_frame(mail); },
  };
}

void time_closer::on_frame(peer_frame& mail) {
  if (const auto* const request = std::get_if<frames::ask_closed>(&mail.content)) {
    if (read_barrier::is_barrier(request->time_ns)) return barrier_->on_request(mail.from, *request);
    on_request(mail.from, *request);
  } else if (auto* const report = std::get_if<frames::closed>(&mail.content)) {
    if (read_barrier::is_barrier(report->time_ns)) return barrier_->on_report(mail.from, std::move(*report));
    on_report(mail.from, std::move(*report));
  }
}

void time_closer::on_exit() {
  while (!pending_.empty())
    complete(pending_.begin()->first, failure(error_kind::unavailable, "stopping", "the node is stopping"));
  // Their callbacks refer to this actor.
  barrier_.reset();
  committing_.reset();
  background_.reset();
  settling_.clear();
}

void time_closer::after(duration delay, std::function<void()> action) {
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(this), delay, run_action{std::move(action)});
}

void time_closer::check_versions() {
  auto nodes = links_->reached();
  nodes.push_back(links_->self());
  stamps_.set_causal(std::ranges::all_of(nodes, [](const node_hello& node) {
    return node.cluster == 0 || node.feature_level >= level_of(feature::causal_order);
  }));
  if (!stamps_.causal() && !committing_) round_.reset();
  begin_round();
}

void time_closer::close_in_background() {
  const auto close = [this] {
    want({stamps_.committed().time});
    close_in_background();
  };
  background_ = stamps_.when_open(mail_back(*this, [this, close] { after(background_interval, close); }));
}

void time_closer::on_close_committed(close_committed request) {
  const auto number = next_number_++;
  const auto time = std::max(stamps_.committed().time, request.at_least);
  pending_[number] = {std::move(request.done),
                      stamps_.when_closed(time, mail_back(*this, [this, number] { complete(number, {}); }))};
  after(request.timeout, [this, number] { complete(number, failure(request_forwarder::no_leader())); });
  if (links_) want({time, true});
}

void time_closer::complete(std::uint64_t number, const result<void>& outcome) {
  if (const auto request = pending_.extract(number)) request.mapped().done(outcome);
}

void time_closer::want(const want_closed& wanted) {
  wanted_ = std::max(wanted_, wanted.time);
  if (wanted.urgent) urgent_ = std::max(urgent_, wanted.time);
  fetch_commits();
  begin_round();
}

void time_closer::begin_round() {
  if (round_ || stamps_.closed() >= (in_interval_ || is_resting_ ? urgent_ : wanted_)) return;
  const auto committed = stamps_.committed();
  round_.emplace(std::max(wanted_, committed.time), committed.last.size());
  repeated_ = fetched_ = false;
  request_reports();
  start_interval();
  start_rest();
}

void time_closer::start_rest() {
  const auto rest = rest_();
  if (rest <= round_interval || std::exchange(is_resting_, true)) return;
  after(rest, [this] {
    is_resting_ = false;
    begin_round();
  });
}

void time_closer::start_interval() {
  if (std::exchange(in_interval_, true)) return;
  after(round_interval, [this] {
    in_interval_ = false;
    if (!round_) return begin_round();
    if (!committing_ && (!is_resting_ || stamps_.closed() < urgent_)) request_reports();
    start_interval();
  });
}

void time_closer::request_reports() {
  const frames::ask_closed request{round_->time().ns, std::exchange(repeated_, true)};
  for (const auto& node : links_->reached())
    if (node.cluster != 0 && node.feature_level >= level_of(feature::causal_order))
      links_->send(node.node, {}, request);
  on_request(self_, request);
}

void time_closer::on_request(node_id requester, const frames::ask_closed& request) {
  const timestamp time{request.time_ns};
  const auto respond = [this, requester, time] { send_report(requester, time); };
  // A batch that cannot commit must not withhold this node's terms from the leaders of the other shards.
  if (request.repeated) return respond();
  stamps_.clock().observe(time);
  settling_[requester] = stamps_.when_settled(time, mail_back(*this, respond));
}

void time_closer::send_report(node_id requester, timestamp time) {
  auto report = stamps_.promise(time);
  if (needs_bound_()) {
    bound_.renew(stamps_.clock().latest());
    // A restart would forget the promise, so this node's terms confirm no leader yet. Its own leadership would end with
    // the restart, and is reported at once: a slow disk here then delays nothing that the other voters can confirm.
    if (!bound_.covers(time)) {
      std::ranges::fill(report.terms, std::numeric_limits<std::uint64_t>::max());
      awaiting_bound_[requester] = time;
    }
  }
  if (requester == self_) return on_report(self_, std::move(report));
  links_->send(requester, {}, std::move(report));
}

void time_closer::on_bound_raised() {
  for (const auto& [requester, time] : std::exchange(awaiting_bound_, {})) send_report(requester, time);
}

void time_closer::on_report(node_id reporter, frames::closed report) {
  if (!round_ || committing_) return;
  round_->add(reporter.value, std::move(report));
  auto bounds = round_->bounds();
  if (!bounds) return;
  const auto finish = [this] {
    stamps_.close(round_->time());
    round_.reset();
    committing_.reset();
    begin_round();
  };
  committing_ = stamps_.when_committed(*std::move(bounds), mail_back(*this, finish));
  fetch_commits();
}

void time_closer::fetch_commits() {
  if (!committing_ || stamps_.closed() >= urgent_ || std::exchange(fetched_, true)) return;
  const auto bounds = *round_->bounds();
  const auto committed = stamps_.committed().last;
  for (std::size_t i = 0; i < bounds.size(); ++i)
    if (committed[i] < bounds[i]) fetch_commit_(storage::shard_id{static_cast<std::uint16_t>(i)});
}

}  // namespace bv::runtime
