#include "runtime/progress/read_barrier.hpp"

#include <algorithm>
#include <caf/send.hpp>
#include <utility>

#include "base/mutation.hpp"
#include "runtime/run_action.hpp"

namespace bv::runtime {

void read_barrier::begin(duration at_most, handler done) {
  constexpr std::uint64_t numbers_max = std::uint64_t{1} << 62U;
  const timestamp time{-1 - static_cast<std::int64_t>(++number_ % numbers_max)};
  auto own = stamps_.promise(time);
  open_.emplace(open_barrier{{time, own.terms.size()}, actor_.clock().now() + at_most, std::move(done), 1});
  for (const auto& node : links_.reached())
    if (node.cluster != 0 && links_.send(node.node, {}, frames::ask_closed{time.ns, true})) ++open_->reports_missing;
  check_later();
  on_report(links_.self().node, std::move(own));
}

void read_barrier::on_request(node_id requester, const frames::ask_closed& request) {
  auto report = stamps_.promise(timestamp{request.time_ns});
  auto& announced = announced_[requester];
  announced.resize(report.terms.size());
  for (const auto& lead : report.leads)
    if (std::exchange(announced[lead.shard], lead.committed) != lead.committed)
      around_.announce_commit(requester, storage::shard_id{lead.shard});
  links_.send(requester, {}, std::move(report));
}

void read_barrier::on_report(node_id reporter, frames::closed report) {
  if (!open_ || open_->committing || report.time_ns != open_->round.time().ns) return;
  open_->round.add(reporter.value, std::move(report));
  auto bounds = open_->round.bounds();
  if (bounds && mutated("barrier-ignores-commit-indexes")) return finisher()({});
  if (bounds)
    open_->committing = stamps_.when_committed(*std::move(bounds), [finish = finisher()] { finish({}); });
  else if (--open_->reports_missing == 0)
    ask_shards();
}

void read_barrier::ask_shards() {
  if (std::exchange(open_->asks_shards, true)) return;
  const auto left = std::chrono::duration_cast<duration>(open_->until - actor_.clock().now());
  around_.level_shards(std::max(left, duration::zero()), finisher());
}

void read_barrier::check_later() {
  if (std::exchange(is_checking_, true)) return;
  caf::delayed_anon_send(caf::actor_cast<caf::actor>(&actor_), between_checks, run_action{[this, number = number_] {
                           is_checking_ = false;
                           if (open_) number == number_ ? ask_shards() : check_later();
                         }});
}

read_barrier::handler read_barrier::finisher() {
  return [this, weak = actor_.address(), number = number_](result<void> outcome) {
    const auto actor = caf::actor_cast<caf::actor>(weak);
    if (!actor) return;
    caf::anon_send(actor, run_action{[this, number, outcome = std::move(outcome)] {
                     if (!open_ || number != number_) return;
                     const auto done = std::move(open_->done);
                     open_.reset();
                     done(outcome);
                   }});
  };
}

}  // namespace bv::runtime
