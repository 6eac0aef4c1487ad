#include "runtime/region/follow/forwarding_gateway.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "runtime/region/follow/source_choice.hpp"
#include "runtime/replicas/request_forwarder.hpp"

namespace bv::runtime::region {
namespace {

constexpr int primary_retry_after_ms = 1000;

error primary_unreachable(const std::string& url) {
  return {error_kind::unavailable, "primary_unreachable",
          "this region cannot reach the primary region" + (url.empty() ? "" : " at " + url) + "; nothing was done", url,
          primary_retry_after_ms};
}

error writes_rejected(const std::string& url) {
  return {error_kind::unavailable, "region_read_only",
          "this region is a follower; send commands to the primary region" + (url.empty() ? "" : " at " + url), url};
}

error primary_link_lost() {
  return {error_kind::timeout,
          "link_lost",
          "the connection to the primary region was lost and the outcome is unknown; retry with the same command id",
          {},
          primary_retry_after_ms};
}

error mirror_behind() {
  return {error_kind::timeout,
          "mirror_behind",
          "the request succeeded in the primary region, but this region has not applied the result yet; retry with the "
          "same command id",
          {},
          primary_retry_after_ms};
}

}  // namespace

/// The requests that have succeeded in the primary, by number. The mirror bounds how many there are.
class forwarding_gateway::mirror_waits {
 public:
  void add(std::uint64_t number, mirror::handler respond) {
    std::unique_lock lock(mutex_);
    if (!closed_) {
      waiting_.emplace(number, std::move(respond));
      return;
    }
    lock.unlock();
    respond(failure(mirror_behind()));
  }

  void finish(std::uint64_t number, result<void> applied) {
    std::unique_lock lock(mutex_);
    const auto entry = waiting_.extract(number);
    lock.unlock();
    if (entry) entry.mapped()(std::move(applied));
  }

  /// No more cuts arrive, and the node's restart would wait for these requests until their deadlines.
  void close() {
    std::unique_lock lock(mutex_);
    closed_ = true;
    const auto failed = std::exchange(waiting_, {});
    lock.unlock();
    for (const auto& [number, respond] : failed) respond(failure(mirror_behind()));
  }

 private:
  std::mutex mutex_;
  std::map<std::uint64_t, mirror::handler> waiting_;
  bool closed_ = false;
};

forwarding_gateway::forwarding_gateway(gateway& local, mirror& copy, const clock& time, sender send,
                                       const exchange_options& options)
    : local_(local),
      copy_(copy),
      time_(time),
      send_(std::move(send)),
      rejects_writes_(options.rejects_writes),
      always_forwarded_types_(options.always_forwarded_types),
      waits_(std::make_shared<mirror_waits>()),
      primary_url_(options.primary_url),
      next_number_(options.seed) {}

timestamp forwarding_gateway::deadline_of(timestamp requested) const {
  return requested == timestamp{} ? time_.now() + bounds_.default_deadline : requested;
}

bool forwarding_gateway::is_rejected(const command_request& request) const {
  return rejects_writes_ && request.from.source != origin::node &&
         std::ranges::find(always_forwarded_types_, request.entity.type()) == always_forwarded_types_.end();
}

void forwarding_gateway::ask(command_request request, receipt_handler answer) {
  if (is_rejected(request)) {
    std::unique_lock lock(mutex_);
    auto why = writes_rejected(primary_url_);
    lock.unlock();
    return answer(failure(std::move(why)));
  }
  request.deadline = deadline_of(request.deadline);
  forwarded waiting{request.entity, request.deadline, std::move(answer)};
  const auto source = static_cast<std::uint8_t>(request.from.source);
  const auto now = time_.now();
  auto encoded = std::get<frames::ask>(to_frame(0, admitted_command{std::move(request), {}, now}, now, {}));
  forward(std::move(waiting), [&](std::uint64_t number) {
    encoded.number = number;
    encoded.taken_in_ns = clocks_.at_least(primary_, standstill_.came(now)).ns;  // forward() holds the mutex
    return remote_log::frames::forwarded_command{std::move(encoded), source};
  });
}

void forwarding_gateway::view(view_request request, view_handler answer) {
  if (request.at_least == 0) return local_.view(std::move(request), std::move(answer));
  request.deadline = deadline_of(request.deadline);
  const auto now = time_.now();
  forward({request.entity, request.deadline, std::move(answer)}, [&](std::uint64_t number) {
    return remote_log::frames::forwarded_view{
        std::get<frames::look>(to_frame(number, admitted_view{request, {}, now}, now, {}))};
  });
}

void forwarding_gateway::when_current(timestamp deadline, std::function<void(result<void>)> done) {
  local_.when_current(deadline, std::move(done));
}

void forwarding_gateway::forward(forwarded request,
                                 const std::function<remote_log::frames::content(std::uint64_t)>& frame) {
  std::unique_lock lock(mutex_);
  const auto number = next_number_++;
  request.primary = primary_;
  if (primary_.value != 0 && !stopped_ && in_flight_.size() < in_flight_max && send_(primary_, frame(number))) {
    BV_ASSERT(!in_flight_.contains(number), "a request is forwarded twice");
    in_flight_.emplace(number, std::move(request));
    return;
  }
  auto why = primary_unreachable(primary_url_);
  if (stopped_) why = {error_kind::unavailable, stopped_->code, stopped_->message};
  if (closed_) why = {error_kind::unavailable, "stopping", "the node is stopping"};
  if (in_flight_.size() >= in_flight_max)
    why = {error_kind::overloaded,
           "overloaded",
           "too many requests are waiting for the primary region; nothing was done",
           {},
           bounds_.overloaded_retry_after_ms};
  lock.unlock();
  fail(request, why);
}

void forwarding_gateway::fail(const forwarded& request, const error& why) {
  if (const auto* const of_command = std::get_if<receipt_handler>(&request.answer)) (*of_command)(failure(why));
  if (const auto* const of_view = std::get_if<view_handler>(&request.answer)) (*of_view)(failure(why));
}

template <class Outcome>
void forwarding_gateway::respond_when_applied(std::uint64_t number, forwarded request, Outcome outcome) {
  auto* const answer = std::get_if<std::function<void(result<Outcome>)>>(&request.answer);
  if (!answer)
    return fail(request, {error_kind::internal, "answer_malformed", "the primary region sent an unexpected response"});
  const auto version = outcome.version;
  if (version == 0) return (*answer)(std::move(outcome));
  waits_->add(number, [answer = std::move(*answer), outcome = std::move(outcome)](const result<void>& applied) mutable {
    answer(applied ? result<Outcome>(std::move(outcome)) : failure(mirror_behind()));
  });
  copy_.when_applied(std::move(request.entity), version, std::max(request.deadline - time_.now(), duration::zero()),
                     [waits = waits_, number](result<void> applied) { waits->finish(number, std::move(applied)); });
}

void forwarding_gateway::on_response(node_id from, remote_log::frames::response response) {
  std::unique_lock lock(mutex_);
  const auto found = in_flight_.find(response.number);
  if (found == in_flight_.end() || found->second.primary != from) return;
  auto request = std::move(in_flight_.extract(found).mapped());
  lock.unlock();
  if (auto* const done = std::get_if<frames::receipt>(&response.outcome))
    respond_when_applied(
        response.number, std::move(request),
        receipt{done->version, std::move(done->events), done->repeated, {}, std::move(done->payloads)});
  else if (auto* const seen = std::get_if<frames::view>(&response.outcome))
    respond_when_applied(response.number, std::move(request),
                         entity_view{seen->version, std::move(seen->state), {}, seen->deleted});
  else
    fail(request, from_frame(std::get<frames::failure>(std::move(response.outcome))));
}

void forwarding_gateway::set_peers(const std::vector<follow_peer>& peers) {
  {
    const std::lock_guard lock(mutex_);
    const auto* chosen = closed_ ? nullptr : choose_primary(peers, primary_);
    if (chosen && chosen->silent) chosen = choose_primary(peers, {});
    BV_ASSERT(!chosen || (chosen->is_primary && chosen->ready), "writes go to a node that is not a ready primary");
    primary_ = chosen ? chosen->node : node_id{};
    if (chosen && !chosen->url.empty()) primary_url_ = chosen->url;
  }
  fail_if(
      [&](const forwarded& request) {
        return std::ranges::find(peers, request.primary, &follow_peer::node) == peers.end();
      },
      primary_link_lost());
}

void forwarding_gateway::set_stopped(std::optional<error> why) {
  const std::lock_guard lock(mutex_);
  stopped_ = std::move(why);
}

void forwarding_gateway::on_link_down(node_id peer) {
  clocks_.forget(peer);
  fail_if([peer](const forwarded& request) { return request.primary == peer; }, primary_link_lost());
}

void forwarding_gateway::on_clock_reading(node_id peer, timestamp sent_at) { clocks_.hear(peer, sent_at, time_.now()); }

void forwarding_gateway::tick() {
  standstill_.tick(time_.now());
  fail_if([now = time_.now()](const forwarded& request) { return request.deadline <= now; },
          {error_kind::timeout, "deadline_passed",
           "no response from the primary region before the deadline; retrying with the same command id is safe"});
}

void forwarding_gateway::close() {
  {
    const std::lock_guard lock(mutex_);
    closed_ = true;
  }
  set_peers({});
  waits_->close();
}

void forwarding_gateway::fail_if(const std::function<bool(const forwarded&)>& affected, const error& why) {
  std::map<std::uint64_t, forwarded> failed;
  {
    const std::lock_guard lock(mutex_);
    for (auto at = in_flight_.begin(); at != in_flight_.end();)
      if (const auto current = at++; affected(current->second)) failed.insert(in_flight_.extract(current));
  }
  for (const auto& [number, request] : failed) fail(request, why);
}

void execute_forwarded(gateway& entities, remote_log::frames::forwarded_command command, timestamp now,
                       const response_handler& respond) {
  auto answer = [respond, number = command.request.number](result<receipt> outcome) {
    respond({number, to_frame(std::move(outcome))});
  };
  const timestamp taken_in{command.request.taken_in_ns};
  auto request = from_frame(std::move(command.request), now);
  if (!request) return answer(failure(request.error()));
  if (!mutated("region-link-takes-no-time")) request->taken_in = taken_in;
  if (command.origin <= static_cast<std::uint8_t>(origin::node)) request->from.source = origin{command.origin};
  entities.ask(*std::move(request), std::move(answer));
}

void execute_forwarded(gateway& entities, const remote_log::frames::forwarded_view& view, timestamp now,
                       const response_handler& respond) {
  auto answer = [respond, number = view.request.number](result<entity_view> outcome) {
    respond({number, to_frame(std::move(outcome))});
  };
  auto entity = entity_key::parse(view.request.entity);
  if (!entity) return answer(failure(entity.error()));
  entities.view({.entity = *std::move(entity),
                 .deadline = now + std::chrono::milliseconds{view.request.remaining_ms},
                 .at_least = view.request.at_least,
                 .when_finished = view.request.when_finished},
                std::move(answer));
}

}  // namespace bv::runtime::region
