#include "protocols/webhook/desk.hpp"

#include "base/hash.hpp"
#include "base/trace_context.hpp"
#include "protocols/connector/delivery/retry_schedule.hpp"
#include "protocols/edge/door/credentials.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::webhook {
namespace {

constexpr duration after_failed_look = std::chrono::seconds{1};
constexpr duration feeds_awaited_for = std::chrono::seconds{5};

/// Of an answer only its status is kept: else the owner could read what the node can reach.
outcome outcome_of(const result<http_client::answer>& came, timestamp now) {
  if (!came) return {.problem = came.error().code + ": " + came.error().message};
  return {static_cast<std::uint16_t>(came->status), came->pause_wanted(now).value_or(std::chrono::seconds{})};
}

}  // namespace

template <class Then>
auto desk::answer_to_courier(Then then) {
  return at_.answers.handler([asker = std::weak_ptr(courier_), then = std::move(then)](const auto& answer) {
    if (!asker.expired()) then(answer);
  });
}

std::optional<timestamp> desk::work(timestamp now, std::size_t under_way_max) {
  if (is_stale_ && !is_looking_ && now >= looks_at_) look();
  const auto look_due = is_stale_ && !is_looking_ ? std::optional(looks_at_) : std::nullopt;
  if (!courier_) return look_due;
  const auto delivery_due = under_way_max > 0 ? deliver(now, under_way_max) : std::nullopt;
  if (const auto trouble = courier_->take_trouble()) warn("events can't be read for an endpoint", describe(*trouble));
  if (const auto news = courier_->report_due(now, under_way_max == 0)) hand_in(*news);
  auto courier_due = courier_->wakes_at(now);
  // While nothing may be sent, the courier's due events must not keep the thread awake.
  if (courier_due && (maker_.unauthorized || delivery_due))
    courier_due = std::max(*courier_due, now + after_failed_look);
  connector::keep_earliest(courier_due, look_due);
  connector::keep_earliest(courier_due, delivery_due);
  return courier_due;
}

std::optional<timestamp> desk::deliver(timestamp now, std::size_t under_way_max) {
  if (!courier_->sends()) return std::nullopt;
  if (now < maker_.retry_at) return maker_.retry_at;
  if (maker_.unauthorized) {
    // Only with a fresh state: if the secret was erased with the maker, the courier disables the endpoint instead.
    if (!is_stale_ && !is_looking_ && !maker_.pausing) pause_unauthorized();
    return std::nullopt;
  }
  auto batch = std::exchange(maker_.unchecked, {});
  for (const auto& one : courier_->due(now, under_way_max)) batch.push_back(one);
  if (!at_.check_maker)
    for (const auto& one : batch) send(one);
  else if (std::exchange(maker_.check_due, false) || !batch.empty())
    send_if_authorized(std::move(batch));
  return std::nullopt;
}

/// The check starts after the events were read and is linearizable. So no event that follows a dismissal is sent, even
/// if the dismissal is in another shard that this node has not replicated yet.
void desk::send_if_authorized(std::vector<parcel> batch) {
  at_.check_maker(endpoint_.tenant(), state_,
                  answer_to_courier([this, batch = std::move(batch)](const result<bool>& authorized) {
                    const auto now = edge::machine_time();
                    if (!authorized) {
                      maker_.unchecked.insert(maker_.unchecked.end(), batch.begin(), batch.end());
                      maker_.check_due = true;
                      maker_.retry_at = now + after_failed_look;
                      return;
                    }
                    if (!*authorized && !std::exchange(maker_.unauthorized, true)) touch();
                    for (const auto& one : batch)
                      maker_.unauthorized ? courier_->withdraw(one) : send({one.sent, one.replayed, now});
                  }));
}

void desk::pause_unauthorized() {
  maker_.pausing = true;
  at_.entities.ask({.entity = endpoint_,
                    .command = endpoint::contract::encode(endpoint::pause_unauthorized{state_.maker, state_.maker_key}),
                    .from = {.source = runtime::origin::node}},
                   answer_to_courier([this](const result<runtime::receipt>& receipt) {
                     touch();
                     maker_.pausing = false;
                     maker_.retry_at = edge::machine_time() + after_failed_look;
                     if (receipt && !receipt->events.empty())
                       warn("an endpoint is paused until an admin takes it over",
                            state_.maker + " no longer has the permissions that it requires");
                   }));
}

void desk::look() {
  is_stale_ = false;
  is_looking_ = true;
  const auto on_state = at_.answers.handler([this, alive = weak_from_this()](const result<runtime::entity_view>& seen) {
    if (alive.expired()) return;
    is_looking_ = false;
    const auto taken = seen.and_then([this](const auto& it) { return take_up(it); });
    if (taken) return;
    if (seen) warn("an endpoint can't be served", describe(taken.error()));
    is_stale_ = true;
    looks_at_ = edge::machine_time() + after_failed_look;
  });
  const auto read_state = [&entities = at_.entities, key = endpoint_, on_state](const result<void>&) {
    entities.view({.entity = key}, on_state);
  };
  if (courier_ || runtime::holds_all_shards(at_.from.log)) return read_state({});
  // A new endpoint searches the log for its start. Older events that a feed brings after that would be delivered.
  at_.entities.when_current(edge::machine_time() + feeds_awaited_for, at_.answers.handler(read_state));
}

result<void> desk::take_up(const runtime::entity_view& seen) {
  endpoint::state now;
  BV_TRY(endpoint::contract::decode(seen.state, now));
  if (courier_ && now.status == endpoint::webhook_status::disabled && state_.status != now.status)
    warn("an endpoint is disabled", now.disabled_for);
  const bool same_maker = now.maker == state_.maker && now.maker_key == state_.maker_key;
  state_ = std::move(now);
  signer_ = signer(state_);
  if (courier_ && !state_.removed && same_maker && courier_->follow(state_)) return {};
  courier_.reset();
  maker_ = {};
  if (state_.removed) return {};
  BV_ASSIGN(url_, http_client::parse_foreign_url(state_.url));
  BV_ASSIGN(courier_,
            courier::make(at_.from, std::string(endpoint_.tenant()), state_, hash64(endpoint_.text()) + seen.version));
  return {};
}

void desk::send(const parcel& one) {
  const auto& event = *one.sent;
  auto request = signer_.request(std::string(event.id), std::string(event.body), one.at);
  request.trace = {make_trace(std::string(event.traceparent), event.tracestate), &at_.tracer, std::string(event.tenant),
                   std::string(event.id)};
  at_.client.send(url_, std::move(request), answer_to_courier([this, one](const result<http_client::answer>& came) {
                    const auto now = edge::machine_time();
                    ++(came && came->status / 100 == 2 ? at_.counted.delivered : at_.counted.failed);
                    if (courier_->answered(one, outcome_of(came, now), now)) ++at_.counted.given_up;
                  }));
}

void desk::hand_in(const endpoint::report& news) {
  at_.entities.ask(
      {.entity = endpoint_, .command = endpoint::contract::encode(news), .from = {.source = runtime::origin::node}},
      answer_to_courier([this, loss = news.loss](const result<runtime::receipt>& told) {
        touch();
        if (!told && told.error().code == "report_stale") return courier_.reset();
        courier_->reported(told.has_value());
        if (!told || loss.empty()) return;
        ++at_.counted.losses;
        warn("retention dropped events before their delivery to an endpoint", loss);
      }));
}

void desk::warn(std::string_view message, const std::string& why) const {
  at_.warn(message, {{"endpoint", endpoint_.text()}, {"why", why}});
}

}  // namespace bv::webhook
