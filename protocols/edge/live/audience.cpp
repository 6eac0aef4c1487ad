// One cursor, the head, goes through the log for all. A listener is in one of two states:
//
//            ── has all that the head has ──>
//     behind                                  level
//            <───────── has no room ─────────
//
// Who is level is found by the topics of an event, and costs nothing while there is none for him. Who is behind reads the
// log by himself, as quickly as he takes it. So nothing is queued for anybody, and nothing has to be dropped.
//
// Somebody may be ahead of the head in a shard: he comes from a node that had more, or has just caught up. He is level
// all the same; he is not told again what he has, and gets cursors of his own until the head has reached him.
//
// A stream that depends on memberships loads them from the member_index while it is behind. While it is level, it gets
// their changes at the head: it has one topic for each of its entities, and one for changes of its principal.
//
// The audience never waits for another node. Of a shard that the node does not hold, the head reads only the types that
// level listeners want.
#include "protocols/edge/live/audience.hpp"

#include <algorithm>
#include <utility>

#include "protocols/edge/members/member_index.hpp"
#include "runtime/partial/deferred_reads.hpp"
#include "runtime/shard_of.hpp"

namespace bv::edge {
namespace {

constexpr std::size_t page_size_bytes_max = 32 * 1024, pages_kept_max = 256;
/// What those who are behind may do before those who are level are served again.
constexpr std::size_t visits_a_turn_max = 256, reads_a_visit_and_shard_max = 4;

bool covers(const runtime::log_cursor& one, const runtime::log_cursor& other) {
  return std::ranges::equal(one.offsets, other.offsets, std::ranges::greater_equal{});
}

runtime::log_cursor furthest(runtime::log_cursor one, const runtime::log_cursor& other) {
  std::ranges::transform(one.offsets, other.offsets, one.offsets.begin(), std::ranges::max);
  return one;
}

/// No entity's text and no event type starts with this character.
std::string principal_topic(std::string_view tenant, std::string_view principal) {
  return std::string("@").append(tenant).append("/").append(principal);
}

storage::event_offset offset_for(const entity_key& entity, const runtime::log_cursor& cursor) {
  return cursor.offsets[runtime::shard_of(entity, cursor.offsets.size()).value];
}

/// Error `membership_ended` once a stream of one entity has passed the last event that it may show.
result<void> check_stream_access(const seat& stream) {
  const auto& entity = stream.filter.entity();
  if (!stream.members || !entity || stream.members->shows_after(*entity, offset_for(*entity, stream.at))) return {};
  return failure(error_kind::forbidden, "membership_ended",
                 stream.members->principal() + " can no longer read " + std::string(entity->type_and_id()));
}

/// A stream that does not depend on memberships belongs to an entity's owner, or to a caller who may read everything.
bool is_across_block(const event_source& source, const ephemeral_message& message, const seat& stream) {
  return message.is_signal && source.is_blocked && stream.members &&
         source.is_blocked(message.about.tenant(), message.sender, stream.members->principal());
}

result<void> refresh_stream(const event_source& source, const seat& stream, const runtime::log_cursor& needed) {
  return runtime::without_waiting([&] { return refresh_membership(source.members, stream.members.get(), needed); });
}

result<std::string> render(const seat& stream, shown_page& page, std::size_t index, runtime::log_cursor before) {
  BV_ASSIGN(const auto event, runtime::without_waiting([&] { return page.redacted(index, stream.filter.reader()); }));
  before.offsets[page.shard().value] = page.at(index).offset;
  return stream.to->format().render({event.logged, page.contract(index), page.at(index).type, event.envelope, before});
}

}  // namespace

void audience::add(std::shared_ptr<seat> one) {
  one->members = one->filter.track_membership();
  seats_.insert(one);
  has_progress_ = true;
  stir(std::move(one));
}

bool audience::turn(const log_horizon& until) {
  // What the head can't read, each tries for himself: it may be nothing that he wants.
  const auto moved = topics_.empty() ? result<void>() : move_head(until);
  is_head_waiting_ = !moved && runtime::is_pending(moved.error());
  if (!moved && !is_head_waiting_) release_head();
  if (topics_.empty()) head_ = until.settled;
  for (auto left = std::min(waiting_.size(), visits_a_turn_max); left > 0; --left) {
    const auto next = std::move(waiting_.front());
    waiting_.pop_front();
    visit(next, until);
  }
  pages_.clear();
  return !waiting_.empty();
}

void audience::release_head() {
  for (const auto& one : seats_)
    if (one->level) fall_behind(*one);
}

result<void> audience::move_head(const log_horizon& until) {
  const event_filter all;
  log_merge merged(until, head_, all, [this](storage::shard_id shard, storage::event_offset after) {
    const nonblocking_scope scope;
    if (from_.events.holds(shard)) return shown_page::read(from_, shard, after, page_size_bytes_max);
    if (const auto interests = wanted_.of(shard))
      return shown_page::read(from_, shard, after, page_size_bytes_max, *interests);
    return result<std::shared_ptr<shown_page>>(shown_page::skip(from_, shard));
  });
  for (;; merged.pass()) {
    BV_ASSIGN(const auto next, merged.next());
    if (!next) return {};
    BV_TRY(tell_all(*next->page, next->index));
  }
}

/// A stream that the event ends or shrinks falls behind: catch_up() delivers the event, then ends it or renews its topics.
void audience::apply_changes(const shown_event& event, std::span<const runtime::membership_change> changes) {
  std::unordered_set<seat*> affected;
  for (const auto& change : changes) {
    const bool for_anyone = change.principal == runtime::any_principal;
    const auto found =
        topics_.find(for_anyone ? event.entity.text() : principal_topic(event.entity.tenant(), change.principal));
    if (found != topics_.end()) affected.insert(found->second.begin(), found->second.end());
  }
  for (auto* const stream : affected) {
    if (!stream->members || !stream->members->restricts(event.entity)) continue;
    stream->members->record(event.entity, event.offset, changes);
    if (stream->members->shows_after(event.entity, event.offset) && !stream->members->is_too_large())
      topics_[event.entity.text()].insert(stream);
    else if (stream->filter.entity() || stream->members->shows(event.entity, event.offset))
      fall_behind(*stream);
  }
}

/// It fails only before anybody has the event.
result<void> audience::tell_all(shown_page& page, std::size_t index) {
  const auto& event = page.at(index);
  if (from_.members && !event.type.empty()) {
    BV_ASSIGN(const auto changes, runtime::membership_changes(page.contract(index), page.logged(index)));
    if (!changes.empty()) apply_changes(event, changes);
  }
  std::map<std::pair<const event_format*, schema::visible_fields>, std::string> shared;
  std::vector<seat*> full;
  for (const auto& topic : topics_of(event)) {
    const auto found = topics_.find(topic);
    if (found == topics_.end()) continue;
    for (auto* const one : found->second) {
      one->ahead = one->ahead && !covers(head_, one->at);
      if (!one->filter.wants(event) || (one->ahead && event.offset <= one->at.offsets[page.shard().value])) continue;
      std::string own;
      const bool is_shared = !one->ahead && !page.depends_on_reader(index);
      auto& text = is_shared ? shared[{&one->to->format(), one->filter.reader().fields}] : own;
      if (text.empty()) {
        auto rendered = render(*one, page, index, furthest(one->at, head_));
        if (!rendered) {
          full.push_back(one);  // catch_up() tries again, and reports the error
          continue;
        }
        text = *std::move(rendered);
      }
      one->quiet = false;
      if (!one->to->offer(text)) full.push_back(one);
    }
  }
  for (auto* const one : full) fall_behind(*one);
  return {};
}

void audience::visit(const std::shared_ptr<seat>& one, const log_horizon& until) {
  if (!seats_.contains(one)) return;
  if (!one->to->gone()) {
    const auto outcome = one->level ? result<void>() : catch_up(*one, until);
    if (outcome) return;
    if (is_members_lag(outcome.error()) || runtime::is_deferred(outcome)) return void(postponed_.insert(one));
    one->to->end(outcome.error());
  }
  if (one->level) leave_topics(*one);
  seats_.erase(one);
  postponed_.erase(one);
}

void audience::retry_postponed() {
  for (const auto& stream : std::exchange(postponed_, {})) stir(stream);
}

result<void> audience::catch_up(seat& one, const log_horizon& until) {
  reads_left_ = reads_a_visit_and_shard_max * head_.offsets.size();
  if (!one.resumed) {
    BV_TRY(runtime::without_waiting([&] { return runtime::move_to_current_epoch(from_.events, one.at); }));
    one.resumed = true;
  }
  if (one.members) one.members->position = one.at;
  while (!covers(one.at, head_)) {
    if (!one.reading) {
      const log_horizon horizon{head_, furthest(until.seen, head_)};
      BV_TRY(refresh_stream(from_, one, horizon.seen));
      one.reading = std::make_unique<log_merge>(horizon, one.at, one.filter,
                                                std::bind_front(&audience::page_for, this, std::cref(one.filter)));
    }
    BV_TRY(check_stream_access(one));
    BV_ASSIGN(const auto next, one.reading->next());
    if (next) {
      BV_ASSIGN(const auto text, render(one, *next->page, next->index, one.at));
      one.quiet = false;
      if (!one.to->offer(text)) return {};
      one.reading->pass();
      continue;
    }
    const auto ended = std::move(one.reading);
    if (reads_left_ == 0) {
      stir(one.shared_from_this());
      return {};
    }
    one.at = furthest(std::move(one.at), ended->until().settled);
  }
  one.reading.reset();
  BV_TRY(refresh_stream(from_, one, head_));
  BV_TRY(check_stream_access(one));
  join(one);
  return {};
}

result<std::shared_ptr<shown_page>> audience::page_for(const event_filter& filter, storage::shard_id shard,
                                                       storage::event_offset after) {
  if (can_skip(from_.events, filter, shard)) return shown_page::skip(from_, shard);
  if (reads_left_ == 0) return nullptr;
  --reads_left_;
  if (pages_.size() == pages_kept_max) pages_.clear();
  auto& page = pages_[{filter.kinds(), shard, after}];
  if (!page) {
    const nonblocking_scope scope;
    BV_ASSIGN(page, shown_page::read(from_, shard, after, page_size_bytes_max, filter.interests()));
    has_progress_ = true;
  }
  return page;
}

void audience::join(seat& one) {
  one.level = one.ahead = true;
  wanted_.add(one.filter);
  for (auto& topic : one.filter.topics()) topics_[std::move(topic)].insert(&one);
  if (!one.members) return;
  topics_[principal_topic(one.members->tenant(), one.members->principal())].insert(&one);
  for (const auto& entity : one.members->entities())
    if (one.members->shows_after(entity, offset_for(entity, head_))) topics_[entity.text()].insert(&one);
}

void audience::leave_topics(seat& one) {
  wanted_.remove(one.filter);
  for (const auto& topic : one.filter.topics()) leave_topic(topic, one);
  if (!one.members) return;
  leave_topic(principal_topic(one.members->tenant(), one.members->principal()), one);
  for (const auto& entity : one.members->entities()) leave_topic(entity.text(), one);
}

void audience::leave_topic(const std::string& topic, seat& one) {
  const auto found = topics_.find(topic);
  if (found == topics_.end()) return;
  found->second.erase(&one);
  if (found->second.empty()) topics_.erase(found);
}

void audience::fall_behind(seat& one) {
  leave_topics(one);
  one.at = furthest(std::move(one.at), head_);
  if (one.members && !one.members->known.offsets.empty()) one.members->known = furthest(one.members->known, head_);
  one.level = false;
  stir(one.shared_from_this());  // it may have got room while it still counted as level
}

void audience::pass_on(const ephemeral_message& message) {
  std::vector<seat*> receivers;
  const auto add_topic = [&](const std::string& topic) {
    if (const auto found = topics_.find(topic); found != topics_.end())
      receivers.insert(receivers.end(), found->second.begin(), found->second.end());
  };
  if (message.is_signal) {
    add_topic("");
    for (const auto& event : from_.contracts.find(message.about.type())->events()) add_topic(event.type);
    std::ranges::sort(receivers);  // a stream by type is under several of these topics
    receivers.erase(std::unique(receivers.begin(), receivers.end()), receivers.end());
  }
  add_topic(message.about.text());
  for (auto* const stream : receivers) {
    if (!stream->filter.shows_signals_of(message.about) || is_across_block(from_, message, *stream)) continue;
    if (message.is_signal)
      stream->to->signal(message.text);
    else if (stream->filter.entity())
      stream->to->notice(message.text);
  }
}

void audience::greet_the_quiet() {
  send_heartbeats(heartbeats_due_.size());
  for (const auto& one : seats_) {
    if (one->quiet) heartbeats_due_.push_back(one);
    one->quiet = !one->quiet;
  }
  send_heartbeats();
}

void audience::send_heartbeats(std::size_t count_max) {
  for (; count_max > 0 && !heartbeats_due_.empty(); --count_max, heartbeats_due_.pop_front())
    if (const auto stream = heartbeats_due_.front().lock(); stream && seats_.contains(stream))
      stream->to->still_at(stream->level ? furthest(stream->at, head_) : stream->at);
}

}  // namespace bv::edge
