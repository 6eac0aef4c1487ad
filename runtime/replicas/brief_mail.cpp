// Which mail of a shard's actor an I/O thread may handle (ADR 0048): the messages of a command on its way through a
// shard in normal operation. Everything that is not named here goes to a worker.
#include <caf/type_erased_tuple.hpp>
#include <string_view>
#include <variant>

#include "runtime/replicas/shard_actor.hpp"

namespace bv::runtime {
namespace {

/// Of an append request, and of what a follower has not applied yet.
constexpr std::size_t brief_entries_max = 8;
constexpr std::size_t brief_entries_size_bytes_max = std::size_t{64} << 10;

template <class Mail>
const Mail* mail_as(const caf::type_erased_tuple& mail) {
  return mail.match_elements<Mail>() ? &mail.get_as<Mail>(0) : nullptr;
}

/// Of `tenant/type/id`. A malformed key is rejected when its frame is handled.
std::string_view aggregate_name_in(std::string_view key) {
  key.remove_prefix(key.find('/') + 1);
  return key.substr(0, key.find('/'));
}

bool has_few_entries(const replication::body& what) {
  const auto* const request = std::get_if<replication::append_request>(&what);
  if (request == nullptr) return true;
  if (request->entries.size() > brief_entries_max) return false;
  std::size_t size_bytes = 0;
  for (const auto& entry : request->entries) size_bytes += entry.size();
  return size_bytes <= brief_entries_size_bytes_max;
}

}  // namespace

bool shard_actor::is_brief(const caf::type_erased_tuple& mail) {
  if (member_ && member_->only_forwards()) {
    const auto* const frame = mail_as<peer_frame>(mail);
    const auto* const response = frame ? std::get_if<frames::answer>(&frame->content) : nullptr;
    return response ? member_->awaits_receipt(response->number) : mail.match_elements<admitted_command>();
  }
  if (!shard_ || (member_ && !member_->replica().is_steady())) return false;
  if (const auto* const command = mail_as<admitted_command>(mail))
    return shard_->decides_briefly(command->request.entity.type(), command->request.command.size());
  if (mail.match_elements<seal_batch>() || mail.match_elements<batch_durable>()) return shard_->commits_briefly();
  // A heartbeat also ticks the replica, which may start an election or read the log.
  const auto* const frame = member_ ? mail_as<peer_frame>(mail) : nullptr;
  return frame != nullptr && !frame->in_heartbeat && member_->is_brief(frame->from, frame->content);
}

bool shard_member::is_brief(node_id from, const frames::content& what) {
  if (stopping_) return false;
  if (const auto* const request = std::get_if<frames::ask>(&what))
    return served_->decides_briefly(aggregate_name_in(request->entity), request->command.size());
  if (!served_->commits_briefly()) return false;
  if (const auto* const response = std::get_if<frames::answer>(&what))
    return elsewhere_.awaits_receipt(response->number);
  if (const auto* const message = std::get_if<replication::body>(&what))
    return has_few_entries(*message) && replica_.group().is_routine(from, *message);
  return std::holds_alternative<frames::snapshot>(what);
}

bool shard_replica::is_steady() const {
  if (!group_ || failed_ || joining_ || started_ || handing_over() || refused_next_ || !group_->is_steady())
    return false;
  if (serving()) return true;
  // A new leader that does not serve yet is about to read its timers.
  if (leads_ || reading_) return false;
  std::size_t entries = 0, size_bytes = 0;
  for (auto index = taken_in_.next(), end = group_->next_index(); index < end; index = index.next()) {
    const auto batch = group_->find(index);
    if (!batch || ++entries > brief_entries_max) return false;
    size_bytes += batch->size();
  }
  return size_bytes <= brief_entries_size_bytes_max;
}

}  // namespace bv::runtime
