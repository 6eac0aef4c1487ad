// How a node ends: in order, or as a process that dies.
#include <caf/send.hpp>
#include <future>
#include <utility>

#include "base/assert.hpp"
#include "runtime/log/gathering.hpp"
#include "runtime/node/node_parts.hpp"

namespace bv::runtime {

bool node::parts::begin_end() {
  const std::lock_guard lock(beginning_or_end);
  return !stopping.exchange(true);
}

std::vector<caf::actor> node::parts::all_followers() const {
  auto all = followers;
  for (const auto& [name, runner] : projection_runners) all.push_back(runner);
  return all;
}

std::vector<caf::actor> node::parts::hosts() const {
  auto all = mailer.shards;
  all.insert(all.end(), recoverers.begin(), recoverers.end());
  all.insert(all.end(), feed_workers.begin(), feed_workers.end());
  all.push_back(closer);
  if (heartbeats) all.push_back(heartbeats);
  if (mirror_worker) all.push_back(mirror_worker);
  return all;
}

std::function<void(const caf::actor&)> node::parts::end_actors_with(caf::exit_reason why, std::function<void()> ended) {
  auto gone = std::make_shared<gathering>(all_followers().size() + hosts().size(),
                                          [this, ended = std::move(ended)](result<void>) {
                                            if (options.cluster) options.cluster->net->stop();
                                            stopped = true;
                                            ended();
                                          });
  return [gone, why](const caf::actor& one) {
    one->attach_functor([gone] { gone->done({}); });
    caf::anon_send_exit(one, why);
  };
}

node::~node() {
  if (!parts_->stopping) stop_and_wait();
  BV_ASSERT(parts_->stopped, "a node is destroyed before its stop is over");
  // The tracer can outlive the node, to which its condition refers.
  if (parts_->links) parts_->tracing->keep_tracestate_if([] { return false; });
}

/// First nothing follows the log any more and the shards run dry; then all
/// actors go, and with the last of them the last reference to our parts.
void node::stop(std::function<void()> stopped) {
  const bool first = parts_->begin_end();
  BV_ASSERT(first, "a node is stopped once");
  const auto end =
      parts_->end_actors_with(caf::exit_reason::user_shutdown, [p = parts_.get(), stopped = std::move(stopped)] {
        p->ways.close();
        stopped();
      });
  if (parts_->calls) parts_->calls->close();
  const auto writers = parts_->mailer.shards.size() + (parts_->mirrored ? 1 : 0);
  auto dry = std::make_shared<gathering>(writers, [hosts = parts_->hosts(), end](result<void>) {
    for (const auto& host : hosts) end(host);
  });
  for (const auto& follower : parts_->all_followers()) end(follower);
  if (parts_->mirrored) parts_->mirrored->stop([dry] { dry->done({}); });
  for (const auto& shard : parts_->mailer.shards) caf::anon_send(shard, stop_shard{[dry] { dry->done({}); }});
}

void node::abandon(std::function<void()> gone) {
  parts_->begin_end();  // it may have been stopping when it died
  if (parts_->links) parts_->links->close();
  const auto end = parts_->end_actors_with(caf::exit_reason::kill, std::move(gone));
  for (const auto& follower : parts_->all_followers()) end(follower);
  for (const auto& host : parts_->hosts()) end(host);
}

void node::stop_and_wait() {
  std::promise<void> stopped;
  stop([&] { stopped.set_value(); });
  stopped.get_future().wait();
}

}  // namespace bv::runtime
