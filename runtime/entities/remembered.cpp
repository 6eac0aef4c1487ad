#include "runtime/entities/remembered.hpp"

#include <algorithm>
#include <iterator>

#include "base/heap_size.hpp"
#include "base/mutation.hpp"
#include "base/schema/message.hpp"
#include "base/schema/runtime/stored.capnp.h"
#include "base/schema/runtime/stored.hpp"
#include "runtime/refusal.hpp"

namespace bv::runtime {
namespace {

/// The time from which the age of command IDs is measured. After an outage, sagas repeat the calls that were in flight,
/// and their IDs must still be known, whichever command arrives first. So a long silence counts only once the entity
/// has been in use again for a while: an hour, with the default window.
timestamp aging_time(std::span<const remembered_command> entries, timestamp now, duration age_max) {
  const auto resumed = std::ranges::partition_point(
      entries, [since = now - age_max / 24](const remembered_command& entry) { return entry.at < since; });
  if (resumed == entries.begin() || resumed == entries.end() || mutated("ids-age-during-outage")) return now;
  const auto last_before = std::prev(resumed)->at;
  return resumed->at - last_before > age_max / 2 ? last_before : now;
}

/// Writes what encoding a stored::accepted does, without first copying the lists into one.
void write_accepted_reply(capnp::MessageBuilder& message, const void* value) {
  const auto& from = *static_cast<const receipt*>(value);
  auto to = message.initRoot<stored::wire::Reply>().initAccepted();
  to.setVersion(from.version);
  if (!from.events.empty()) {
    auto events = to.initEvents(static_cast<unsigned>(from.events.size()));
    for (unsigned i = 0; i < events.size(); ++i) events.set(i, from.events[i]);
  }
  if (from.payloads.empty()) return;
  auto payloads = to.initPayloads(static_cast<unsigned>(from.payloads.size()));
  for (unsigned i = 0; i < payloads.size(); ++i)
    payloads.set(
        i, capnp::Data::Reader(reinterpret_cast<const kj::byte*>(from.payloads[i].data()), from.payloads[i].size()));
}

}  // namespace

const remembered_command* remembered_commands::find(hash128_value id) const {
  if (!place_) {
    for (const auto& entry : oldest_first())
      if (entry.id == id) return &entry;
    return nullptr;
  }
  const auto found = place_->find(id);
  return found == place_->end() ? nullptr : &entries_[found->second - removed_];
}

void remembered_commands::append(remembered_command command) {
  replies_size_bytes_ += command.reply.size();
  entries_.push_back(std::move(command));
  if (place_) {
    place_->emplace(entries_.back().id, removed_ + entries_.size() - 1);
  } else if (oldest_first().size() >= indexed_from) {
    place_ = std::make_unique<decltype(place_)::element_type>();
    for (std::size_t i = forgotten_; i < entries_.size(); ++i) place_->emplace(entries_[i].id, removed_ + i);
  }
}

void remembered_commands::remember(remembered_command command, std::size_t count_max, duration age_max) {
  const auto now = command.at;
  if (const auto* before = find(command.id)) forget(*before);
  append(std::move(command));
  while (oldest_first().size() > count_max) forget_oldest();
  if (oldest_first().front().at < now - age_max) forget_before(aging_time(oldest_first(), now, age_max) - age_max);
  drop_oldest_payloads();
}

void remembered_commands::drop_oldest_payloads() {
  without_payloads_ = std::max<std::uint64_t>(without_payloads_, removed_ + forgotten_);
  for (; replies_size_bytes_ > replies_size_bytes_max && without_payloads_ + 1 < removed_ + entries_.size();
       ++without_payloads_) {
    auto& reply = entries_[without_payloads_ - removed_].reply;
    auto decoded = decode_reply(reply);
    if (!decoded || decoded->payloads.empty()) continue;
    decoded->payloads.clear();
    auto smaller = encode_reply(decoded);
    replies_size_bytes_ -= reply.size() - smaller.size();
    reply.swap(smaller);
  }
}

std::size_t remembered_commands::size_bytes() const {
  constexpr std::size_t reply_padding_bytes = 16;
  constexpr std::size_t index_entry_bytes = hash_entry_bytes + sizeof(hash128_value) + sizeof(std::uint64_t);
  return allocation_size(entries_.capacity() * sizeof(remembered_command)) + replies_size_bytes_ +
         oldest_first().size() * (reply_padding_bytes + (place_ ? index_entry_bytes : 0));
}

void remembered_commands::told(hash128_value id, timestamp now) {
  last_told_ = now;
  if (const auto* const one = find(id)) entries_[static_cast<std::size_t>(one - entries_.data())].told = now;
}

void remembered_commands::forget_before(timestamp moment) {
  while (!oldest_first().empty() && oldest_first().front().at < moment) forget_oldest();
}

void remembered_commands::forget_client_keys_before(timestamp moment) {
  const auto has_expired = [moment](const remembered_command& entry) { return entry.from_client && entry.at < moment; };
  if (std::ranges::none_of(oldest_first(), has_expired)) return;
  remembered_commands kept;
  kept.last_told_ = last_told_;
  for (auto& entry : std::span(entries_).subspan(forgotten_))
    if (entry.id != hash128_value{} && !has_expired(entry)) kept.append(std::move(entry));
  *this = std::move(kept);
}

/// It keeps its place in the order, under an id that nobody has.
void remembered_commands::forget(const remembered_command& one) {
  auto& entry = entries_[static_cast<std::size_t>(&one - entries_.data())];
  if (place_) place_->erase(entry.id);
  replies_size_bytes_ -= entry.reply.size();
  entry = {.id = {}, .body_hash = 0, .at = entry.at, .index = entry.index, .reply = {}};
}

void remembered_commands::forget_oldest() {
  auto& oldest = entries_[forgotten_++];
  if (place_) place_->erase(oldest.id);
  replies_size_bytes_ -= oldest.reply.size();
  bytes().swap(oldest.reply);
  if (forgotten_ * 2 > entries_.size()) {
    entries_.erase(entries_.begin(), entries_.begin() + static_cast<std::ptrdiff_t>(forgotten_));
    removed_ += forgotten_;
    forgotten_ = 0;
  }
}

bytes encode_reply(const result<receipt>& answer) {
  if (answer) return schema::write_message_from(&*answer, write_accepted_reply);
  const auto& why = answer.error();
  return stored::encode(
      stored::reply(stored::rejected{std::string(to_string(why.kind)), why.code, why.message, why.context,
                                     static_cast<std::uint32_t>(std::max(why.retry_after_ms, 0))}));
}

result<receipt> decode_reply(bytes_view reply) {
  stored::reply answer;
  BV_TRY(stored::decode(reply, answer));
  if (const auto* accepted = std::get_if<stored::accepted>(&answer))
    return receipt{accepted->version,
                   accepted->events,
                   true,
                   {},
                   mutated("repeated-reply-without-events") ? std::vector<bytes>() : accepted->payloads};
  const auto& rejected = std::get<stored::rejected>(answer);
  return failure(error{error_kind_from(rejected.kind), rejected.code, rejected.message, rejected.context,
                       rejected.retry_after_ms > 0 ? static_cast<int>(rejected.retry_after_ms) : never_again});
}

}  // namespace bv::runtime
