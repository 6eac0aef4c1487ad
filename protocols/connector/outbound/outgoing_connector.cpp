//     no sink ── backoff has passed ──> connecting ──> ready <──> unavailable
//        ^────────────── failed, paused, or the worker is replaced ─────┘
//
// A new sink starts at the cursor. Whatever an old connection still delivers is a repetition, or directly follows what
// was delivered before, so first deliveries stay in order. The same holds for a former leader.
//
// If the sink is a database that stores its own position, a new sink starts there instead (stored_position.hpp).
#include "protocols/connector/outbound/outgoing_connector.hpp"

#include <algorithm>

#include "base/backoff.hpp"
#include "base/mutation.hpp"
#include "base/schema/event_names.hpp"
#include "base/schema/tables/event_table.hpp"
#include "protocols/connector/delivery/retry_schedule.hpp"
#include "protocols/connector/domain/contracts/positions.hpp"
#include "protocols/connector/outbound/envelopes.hpp"
#include "protocols/connector/outbound/stored_position.hpp"
#include "runtime/partial/deferred_reads.hpp"

namespace bv::connector {
namespace {

constexpr backoff sink_backoff{std::chrono::milliseconds{200}, std::chrono::seconds{10}};
constexpr duration stalled_after = std::chrono::seconds{30};
/// A sink can deliver some events before it fails again on the same one. Unless it catches up, its problem therefore
/// ends only after it has delivered for this long.
constexpr duration recovered_after = std::chrono::seconds{5};
/// Longer than a lane waits before it repeats a failed read.
constexpr duration trouble_lasts = std::chrono::seconds{12};
constexpr duration worker_retry_delay = std::chrono::seconds{1}, pending_retry_delay = std::chrono::milliseconds{10};
/// A new leader may not have all events yet that its predecessor has written to a database.
constexpr duration replication_wait_max = std::chrono::seconds{5};
constexpr duration replication_check_interval = std::chrono::milliseconds{100};

}  // namespace

result<model::declaration> declaration_of(const outgoing_declaration& declared, const edge::contract_book& contracts) {
  auto known = contracts.all();
  // Brokers get the same types as databases.
  std::erase_if(known, [](const auto* contract) { return !schema::has_tables(*contract); });
  BV_ASSIGN(const auto found, schema::find_exported_events(known, declared.settings.events));
  model::declaration resolved{model::bv_connector_direction::outgoing, declared.target, declared.settings.events,
                              declared.settings.tenant};
  for (const auto& [contract, events] : found) {
    auto& subscription = resolved.subscriptions.emplace_back(model::subscription{contract->name()});
    if (events.size() == contract->events().size()) continue;
    subscription.ordinals.reserve(events.size());
    for (const auto* const event : events) subscription.ordinals.push_back(event->ordinal);
  }
  return resolved;
}

outgoing_connector::outgoing_connector(const connector_host& host, outgoing_declaration declared,
                                       model::declaration resolved, std::uint64_t seed, std::function<void()> wake)
    : host_(host),
      declared_(std::move(declared)),
      wake_(std::move(wake)),
      random_(seed),
      link_(host, declared_.id,
            {std::move(resolved), declared_.settings.start == start_position::end ? host.started_at : timestamp{}},
            wake_) {}

std::optional<timestamp> outgoing_connector::turn(timestamp now) {
  link_.receive(now);
  if (!link_.leads()) {
    stop_worker();
    sink_problem_.reset();
    trouble_.reset();
    link_.forget_problem();
    return link_.advance();
  }
  if (link_.take_new_state()) adopt(link_.state(), now);
  if (worker_) drive_sink(now);
  auto due = check_health(now);
  keep_earliest(due, link_.advance());
  if (worker_ && link_.can_send()) report(now);
  if (worker_ && link_.can_send()) keep_earliest(due, worker_->reports_at(now));
  if (should_send() && !sink_) keep_earliest(due, reconnect_at_);
  if (stored_) keep_earliest(due, now + replication_check_interval);
  if (should_send() && is_ready() && link_.is_current()) keep_earliest(due, worker_->sends_at(now));
  return due;
}

void outgoing_connector::adopt(const model::state& state, timestamp now) {
  if (std::exchange(paused_, state.paused) != state.paused) {
    backoff_ = {};
    reconnect_at_ = {};
  }
  if (worker_ && worker_->follow(state)) return;
  stop_worker();
  const auto& settings = declared_.settings;
  const schema::visible_fields visible{.personal = settings.personal_fields};
  const auto write_body = declared_.write_body ? declared_.write_body : envelope_writer(settings, host_.node_name);
  auto worker = delivery_worker::make(
      {host_.store, model::selection_of(state.declaration), visible, write_body, /*holds_retention=*/true}, state,
      {.limits = declared_.limits, .dead_letters_max = dead_letters_max, .tracks_epoch = true, .seed = random_.next()});
  if (!worker) {
    note_trouble(worker.error(), now);
    return link_.refresh(runtime::is_pending(worker.error()) ? pending_retry_delay : worker_retry_delay);
  }
  worker_ = *std::move(worker);
  warn_of_changed_start(state);
  const auto& replay = state.replay;
  starts_at_oldest_ = (state.live.cursor.empty() && state.start_at == timestamp{}) ||
                      (replay && !replay->only_dead_letters && replay->after.empty() && replay->since == timestamp{});
  if (replay && replay->only_dead_letters) warn_of_excluded_dead_letters(state);
}

void outgoing_connector::warn_of_changed_start(const model::state& state) const {
  const bool wants_beginning = declared_.settings.start == start_position::beginning || host_.started_at == timestamp{};
  if (wants_beginning == (state.start_at == timestamp{})) return;
  const error why{
      error_kind::invalid, "setting_ignored",
      "`start` applies only to a new connector; restore it, and use `bv connectors replay` for earlier events"};
  host_.log("a connector's start has changed", link_.id(), &why);
}

void outgoing_connector::warn_of_excluded_dead_letters(const model::state& state) const {
  const auto selection = model::selection_of(state.declaration);
  const auto& ids = state.replay->ids;
  const auto is_excluded = [&](const model::dead_letter& letter) {
    const auto entity = entity_key::parse(letter.entity);
    if (!entity || (!ids.empty() && std::ranges::find(ids, letter.id) == ids.end())) return false;
    const auto* const contract = host_.store.contracts.find(entity->type());
    if (!contract || (!selection.tenant.empty() && entity->tenant() != selection.tenant)) return true;
    return std::ranges::none_of(contract->events(), [&](const schema::event_type& event) {
      return event.type == letter.type && runtime::wanted(selection.interests, contract->name(), event.ordinal);
    });
  };
  const auto first = std::ranges::find_if(state.dead_letters, is_excluded);
  if (first == state.dead_letters.end()) return;
  const error why{error_kind::invalid, "dead_letter_excluded",
                  "`events` or `tenant` no longer selects " + first->id + "; select it again, or discard it"};
  host_.log("a connector does not resend some dead letters", link_.id(), &why);
}

void outgoing_connector::stop_worker() {
  close_sink();
  worker_.reset();
  ++worker_generation_;
}

void outgoing_connector::drive_sink(timestamp now) {
  if (should_send() && !sink_ && now >= reconnect_at_) open_sink(now);
  if (sink_) poll_sink(now);
  if (!should_send()) {
    const bool drains = is_ready() && worker_->in_flight() > 0 && now < progress_at_ + stalled_after;
    if (!drains) close_sink();
    sink_problem_.reset();
  } else if (stored_) {
    resume_sink(now);
  } else if (is_ready() && link_.is_current()) {
    send_batch(now);
  }
  if (auto trouble = worker_->take_trouble()) note_trouble(*std::move(trouble), now);
}

void outgoing_connector::open_sink(timestamp now) {
  auto opened = declared_.make_sink(wake_);
  if (!opened) return fail_sink(opened.error(), now);
  sink_ = *std::move(opened);
  sink_state_ = sink_state::connecting;
  progress_at_ = now;
}

void outgoing_connector::poll_sink(timestamp now) {
  outcomes_.clear();
  auto status = sink_->poll(outcomes_);
  for (const auto& [sent, result, reason] : outcomes_) {
    ++(result == verdict::delivered ? figures_.delivered : figures_.failed);
    const auto& event = *spans_.finish(sent, result);
    switch (result) {
      case verdict::delivered: worker_->delivered(event); break;
      case verdict::retry: worker_->failed(event, reason, now); break;
      case verdict::rejected: worker_->rejected(event, reason, now); break;
    }
  }
  window_ = std::min(window_ + outcomes_.size(), declared_.limits.window_messages);
  if (std::exchange(sink_state_, status.state) != status.state || !outcomes_.empty()) progress_at_ = now;
  if (status.stored) stored_ = std::move(status.stored);
  if (status.state == sink_state::ready) {
    if (!outcomes_.empty() && recovering_since_ == timestamp{}) recovering_since_ = now;
    return;
  }
  recovering_since_ = {};
  error why{error_kind::unavailable, std::move(status.code), std::move(status.detail)};
  if (status.state == sink_state::failed) return fail_sink(std::move(why), now);
  if (status.state == sink_state::unavailable) sink_problem_ = std::move(why);
}

void outgoing_connector::resume_sink(timestamp now) {
  auto resumed = resume_position(worker_->source(), *stored_, link_.state().start_at);
  if (!resumed) {
    if (runtime::is_pending(resumed.error())) return;
    if (resumed.error().code == "position_ahead" && now < progress_at_ + replication_wait_max) return;
    return fail_sink(resumed.error(), now);
  }
  const bool is_empty = stored_->cursor.offsets.empty();
  // Only the first fill asks for whatever is retained. A database that was emptied has had more.
  if (!link_.state().replay && (!is_empty || total_of(worker_->sent_cursor()) > 0)) starts_at_oldest_ = false;
  if (!is_empty) {
    if (const auto undone = total_of(stored_->written) - total_of(resumed->written); undone > 0) {
      const error why{error_kind::conflict, "events_undone",
                      "a restore or promotion undid up to " + std::to_string(undone) + " events that the database has"};
      host_.log("a connector deletes rows", link_.id(), &why);
    }
  }
  if (!mutated("connector-stored-position-ignored"))
    if (const auto moved = worker_->seek(resumed->cursor, link_.state()); !moved)
      return runtime::is_pending(moved.error()) ? void() : fail_sink(moved.error(), now);
  stored_.reset();
  position_ = *std::move(resumed);
  sink_->commit(*position_);
}

void outgoing_connector::send_batch(timestamp now) {
  worker_->read(now);
  // After the read, so that no event is sent that was committed after a pause.
  link_.follow_log();
  if (!link_.is_current()) return;
  if (worker_->in_flight() == 0) progress_at_ = now;
  batch_.clear();
  worker_->take(now, window_, batch_);
  spans_.start(batch_);
  if (!batch_.empty()) sink_->send(batch_);
  if (position_ && advance_position(*position_, worker_->sent_cursor(), batch_)) sink_->commit(*position_);
  const bool caught_up = worker_->in_flight() == 0 && worker_->sends_at(now) != now;
  if (caught_up || (recovering_since_ != timestamp{} && now >= recovering_since_ + recovered_after)) {
    sink_problem_.reset();
    // An idle connection that keeps breaking has not shown that it works.
    if (recovering_since_ != timestamp{} || now >= reconnect_at_ + sink_backoff.longest) backoff_ = {};
  }
}

void outgoing_connector::fail_sink(error why, timestamp now) {
  // If one event keeps failing the sink, each attempt must not deliver the whole window behind it again.
  if (worker_->in_flight() > 0) window_ = 1;
  close_sink();
  sink_problem_ = std::move(why);
  backoff_ = sink_backoff.next(backoff_);
  const auto half = backoff_ / 2;
  reconnect_at_ = now + half + duration{random_.below(static_cast<std::uint64_t>(half.count()))};
}

void outgoing_connector::close_sink() {
  if (!sink_) return;
  sink_.reset();
  stored_.reset();
  position_.reset();
  spans_.abandon();
  recovering_since_ = {};
  worker_->rewind();
}

void outgoing_connector::note_trouble(error why, timestamp now) {
  if (why.code == "log_behind" || runtime::is_pending(why)) return;  // replication ends it
  trouble_ = std::move(why);
  trouble_until_ = now + trouble_lasts;
}

void outgoing_connector::report(timestamp now) {
  auto progress = worker_->report_due(now, ending_ && worker_->in_flight() == 0);
  if (!progress) return;
  if (starts_at_oldest_) progress->loss.clear();
  auto on_receipt = [this, generation = worker_generation_, loss = progress->loss](const auto& receipt) {
    if (receipt && !loss.empty()) {
      ++figures_.losses;
      const error why{error_kind::not_found, "events_lost", loss};
      host_.log("retention dropped events before a connector sent them", link_.id(), &why);
    }
    if (generation != worker_generation_) return;
    if (!receipt && receipt.error().code == "report_stale") return stop_worker();
    worker_->reported(receipt.has_value());
  };
  link_.send(*std::move(progress), std::move(on_receipt));
}

std::optional<timestamp> outgoing_connector::stalls_at() const {
  if (!sink_ || (is_ready() && worker_->in_flight() == 0)) return std::nullopt;
  return progress_at_ + stalled_after;
}

std::optional<timestamp> outgoing_connector::check_health(timestamp now) {
  if (now >= trouble_until_) trouble_.reset();
  auto due = trouble_ ? std::optional(trouble_until_) : std::nullopt;
  const auto stalls = stalls_at();
  if (stalls > now) keep_earliest(due, stalls);
  if (ending_) return due;
  if (sink_problem_ || trouble_) {
    link_.set_problem(sink_problem_ ? sink_problem_ : trouble_);
  } else if (should_send() && worker_->has_too_many_dead_letters()) {
    link_.set_problem(error{error_kind::unavailable, "dead_letters_full",
                            "delivery has stopped at 1,000 dead letters; replay or discard them"});
  } else if (stalls && now >= *stalls) {
    link_.set_problem(
        error{error_kind::unavailable, "delivery_stalled", "the destination has not responded for 30 seconds"});
  } else if (is_ready() || (worker_ && paused_)) {
    link_.set_problem(std::nullopt);
  }
  return due;
}

std::span<const runtime::event_interest> outgoing_connector::sent_events() const {
  if (!should_send() || !is_ready()) return {};
  return worker_->source().interests();
}

connector_figures outgoing_connector::figures() const {
  auto current = figures_;
  current.failing = link_.is_failing();
  return current;
}

}  // namespace bv::connector
