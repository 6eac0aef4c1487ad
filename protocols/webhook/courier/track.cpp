// An entity is *fresh* while its letters go as they were read, and the cursor stays before the first of them. When one fails
// the entity is *held*: its letters are thrown away, a span of versions stands for them, and the cursor goes on. Whatever more
// is read of it only widens the span. When its time comes, it is sent from its own history until the span is used up.
//
// So what has to be kept is a cursor and a hundred spans, however much waits; and a cursor that is too old, as after a crash,
// sends something twice but nothing before its turn.
#include "protocols/webhook/courier/track.hpp"

#include <algorithm>

#include "protocols/webhook/courier/schedule.hpp"

namespace bv::webhook {
namespace {

constexpr std::size_t open_bytes_max = std::size_t{1} << 20, pages_at_once_max = 8;
constexpr std::uint64_t history_at_once_max = 64;
constexpr duration after_trouble = std::chrono::seconds{5};

/// The one before has arrived or was given up: the next has all its tries, and the first of them now.
void go_on_at(endpoint::retry& kept, std::uint64_t version) {
  if (version != kept.version) kept = {kept.entity, version, kept.last_version};
}

bool is_used_up(const endpoint::retry& kept) { return kept.version > kept.last_version; }

}  // namespace

result<track> track::make(const mailbag& bag, const endpoint::progress& kept, findings& found, filter wanted) {
  track made(bag, found, std::move(wanted));
  const auto shards = bag.log().shard_count();
  BV_ASSIGN(made.read_, runtime::parse_cursor(kept.cursor, shards));
  if (!kept.end_cursor.empty()) {
    BV_ASSIGN(made.end_, runtime::parse_cursor(kept.end_cursor, shards));
  }
  made.open_.resize(shards);
  for (const auto& one : kept.retries) made.held_.emplace(one.entity, held_entity{one});
  return made;
}

void track::read_on(timestamp now) {
  has_more_ = false;
  std::size_t pages = 0;
  for (std::size_t seen = 0; seen < open_.size() && open_bytes_ < open_bytes_max && now >= reads_at_; ++seen) {
    if (pages == pages_at_once_max) return void(has_more_ = true);
    const storage::shard_id shard{std::exchange(shard_, static_cast<std::uint16_t>((shard_ + 1u) % open_.size()))};
    auto& at = read_.offsets[shard.value];
    const auto until = end_ ? end_->offsets[shard.value].value : UINT64_MAX;
    if (at.value >= std::min(until, bag_->log().end(shard).value)) continue;
    auto read = bag_->page(shard, at);
    if (!read) {
      found_->trouble = read.error();
      reads_at_ = now + after_trouble;
      return;
    }
    for (auto& one : unpack(*read))
      if (one.offset.value <= until) take(std::move(one));
    at.value = std::min(read->through, until);
    ++pages;
    if (at.value < std::min(until, bag_->log().end(shard).value)) has_more_ = true;
  }
  if (open_bytes_ >= open_bytes_max) has_more_ = false;
}

std::vector<letter> track::unpack(bundle& read) {
  if (found_->loss.empty()) found_->loss = std::move(read.loss);
  if (wanted_) std::erase_if(read.letters, std::not_fn(std::cref(wanted_)));
  return std::move(read.letters);
}

void track::take(letter one) {
  if (const auto held = held_.find(one.entity); held != held_.end()) {
    auto& last = held->second.kept.last_version;
    last = std::max(last, one.version);
    return;
  }
  open_[one.shard.value].insert(one.offset.value);
  open_bytes_ += one.body.size();
  auto& letters = fresh_[one.entity];
  if (letters.empty()) ready_.push_back(one.entity);
  letters.push_back(std::move(one));
}

void track::close(const letter& one) {
  open_[one.shard.value].erase(one.offset.value);
  open_bytes_ -= one.body.size();
}

const letter* track::next(timestamp now) {
  if (const auto* const again = next_held(now)) return again;
  // Each that is under way may fail, and then needs a place.
  if (ready_.empty() || held_.size() + fresh_.size() - ready_.size() >= retries_max) return nullptr;
  const auto& first = fresh_.at(ready_.front()).front();
  ready_.pop_front();
  return &first;
}

const letter* track::next_held(timestamp now) {
  for (auto at = held_.begin(); at != held_.end(); at = is_used_up(at->second.kept) ? held_.erase(at) : std::next(at)) {
    auto& one = at->second;
    if (one.under_way || (now < one.kept.next_at && !one.hurried)) continue;
    if (one.letters.empty()) refill(one, now);
    if (one.letters.empty()) continue;
    go_on_at(one.kept, one.letters.front().version);
    one.under_way = true;
    one.hurried = now < one.kept.next_at;
    return &one.letters.front();
  }
  return nullptr;
}

void track::refill(held_entity& one, timestamp now) {
  auto& kept = one.kept;
  const auto count = kept.failures > 0 ? 1 : std::min(kept.last_version - kept.version + 1, history_at_once_max);
  auto read = bag_->history(kept.entity, kept.version, count);
  if (!read) {
    found_->trouble = read.error();
    kept.next_at = std::max(kept.next_at, now + after_trouble);
    one.hurried = false;
    return;
  }
  std::ranges::move(unpack(*read), std::back_inserter(one.letters));
  if (!one.letters.empty()) return;
  go_on_at(kept, read->through + 1);
  found_->passed_over = has_more_ = true;
}

void track::pass(const std::string& entity) {
  if (const auto held = held_.find(entity); held != held_.end()) {
    auto& one = held->second;
    go_on_at(one.kept, one.kept.version + 1);
    one.letters.pop_front();
    one.under_way = one.hurried = false;
    if (is_used_up(one.kept)) held_.erase(held);
    return;
  }
  auto& letters = fresh_.at(entity);
  close(letters.front());
  letters.pop_front();
  letters.empty() ? void(fresh_.erase(entity)) : ready_.push_back(entity);
}

bool track::fail(const std::string& entity, timestamp now, duration at_least, runtime::random_source& chance) {
  if (const auto fresh = fresh_.extract(entity)) {
    const auto& letters = fresh.mapped();
    for (const auto& one : letters) close(one);
    held_.emplace(entity, held_entity{{entity, letters.front().version, letters.back().version}});
  }
  auto& one = held_.at(entity);
  if (!one.hurried) {
    const auto pause = pause_after(++one.kept.failures, chance);
    if (!pause) {
      pass(entity);
      return false;
    }
    one.kept.next_at = now + *pause;
  }
  one.kept.next_at = std::max(one.kept.next_at, now + at_least);
  one.letters.clear();  // who is erased meanwhile, is not in the next try
  one.under_way = one.hurried = false;
  return true;
}

void track::hurry_all() {
  for (auto& [entity, one] : held_) one.hurried |= !one.under_way;
}

void track::hurry_one() {
  auto chosen = held_.upper_bound(hurried_last_);
  if (chosen == held_.end()) chosen = held_.begin();
  hurried_last_ = chosen->first;
  chosen->second.hurried |= !chosen->second.under_way;
}

bool track::has_ended() const {
  return end_ && fresh_.empty() && held_.empty() &&
         std::ranges::equal(read_.offsets, end_->offsets, std::ranges::greater_equal{});
}

std::optional<timestamp> track::wakes_at(timestamp now) const {
  if (has_more_) return now;
  auto first = reads_at_ > now ? std::optional(reads_at_) : std::nullopt;
  for (const auto& [entity, one] : held_)
    if (one.kept.next_at > now) first = std::min(one.kept.next_at, first.value_or(one.kept.next_at));
  return first;
}

runtime::log_cursor track::cursor() const {
  auto settled = read_;
  for (std::size_t shard = 0; shard < open_.size(); ++shard)
    if (!open_[shard].empty()) settled.offsets[shard].value = *open_[shard].begin() - 1;
  return settled;
}

endpoint::progress track::progress() const {
  endpoint::progress made{to_text(cursor()), end_ ? to_text(*end_) : ""};
  for (const auto& [entity, one] : held_) made.retries.push_back(one.kept);
  return made;
}

}  // namespace bv::webhook
