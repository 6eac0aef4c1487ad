#include "runtime/replication/libraft/callbacks/callback_entries.hpp"

#include <cstring>

#include "base/assert.hpp"
#include "runtime/replication/libraft/libraft_api.hpp"
#include "runtime/replication/libraft/libraft_convert.hpp"
#include "storage/coding.hpp"

namespace bv::replication {
namespace {

// libraft frees and copies buffers without looking at their size: an empty one would be a null pointer to it.
constexpr std::size_t empty_payload_size = 8;
constexpr std::uint8_t configuration_format = 1;

void* allocate(std::size_t size) {
  auto* const memory = raft_malloc(size);
  BV_ASSERT(memory, "out of memory");
  return memory;
}

}  // namespace

unsigned short type_of(entry_kind kind) {
  switch (kind) {
    case entry_kind::barrier: return RAFT_BARRIER;
    case entry_kind::configuration: return RAFT_CHANGE;
    case entry_kind::batch: break;
  }
  return RAFT_COMMAND;
}

raft_buffer payload_of(const entry_label& of) {
  if (of.kind == entry_kind::configuration) return encoding_of(of.members);
  const raft_buffer made{allocate(empty_payload_size), empty_payload_size};
  std::memset(made.base, 0, made.len);
  return made;
}

entry_label label_of(const raft_entry& from) {
  entry_label made{.term = storage::term_number{from.term}, .members = {}};
  if (from.type == RAFT_BARRIER) made.kind = entry_kind::barrier;
  if (from.type != RAFT_CHANGE) return made;
  // libraft's encoding: format u8, count u64, then for each server {id u64, address with its zero, role u8}, padded.
  made.kind = entry_kind::configuration;
  storage::decoder in(bytes_view(static_cast<const char*>(from.buf.base), from.buf.len));
  const auto format = in.fixed<std::uint8_t>();
  const auto count = in.fixed<std::uint64_t>();
  for (std::uint64_t i = 0; i < count && in.ok; ++i) {
    const auto id = in.fixed<std::uint64_t>();
    const auto end = in.rest.find('\0');
    if (end == bytes_view::npos) in.ok = false;
    if (in.ok) in.rest.remove_prefix(end + 1);
    made.members.servers.push_back({id, static_cast<server_role>(in.fixed<std::uint8_t>())});
  }
  BV_ASSERT(in.ok && format == configuration_format, "libraft encodes configurations in another way than it did");
  return made;
}

/// libraft gives all entries of a message back in one piece, so they must be one.
void fill_entries(std::span<const entry_label> from, raft_append_entries& to) {
  to.n_entries = static_cast<unsigned>(from.size());
  to.entries = nullptr;
  if (from.empty()) return;
  std::vector<raft_buffer> payloads;
  std::size_t size = 0;
  for (const auto& label : from) size += payloads.emplace_back(payload_of(label)).len;
  auto* const entries = static_cast<raft_entry*>(allocate(from.size() * sizeof(raft_entry)));
  auto* const all = static_cast<char*>(allocate(size));
  std::size_t at = 0;
  for (std::size_t i = 0; i < from.size(); ++i) {
    std::memcpy(all + at, payloads[i].base, payloads[i].len);
    entries[i] = {from[i].term.value, type_of(from[i].kind), {all + at, payloads[i].len}, all};
    at += payloads[i].len;
    raft_free(payloads[i].base);
  }
  to.entries = entries;
}

}  // namespace bv::replication
