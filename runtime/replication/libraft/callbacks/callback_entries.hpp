#pragma once

#include <span>

#include "runtime/replication/consensus.hpp"

struct raft_append_entries;
struct raft_buffer;
struct raft_entry;

/// libraft 0.15 keeps a payload for each entry. All that is returned here comes from raft_malloc and belongs to libraft.
namespace bv::replication {

/// For a configuration its encoding, and for other entries eight zero bytes.
raft_buffer payload_of(const entry_label& of);
/// libraft's number for it.
unsigned short type_of(entry_kind kind);
/// The label of an entry that libraft made or was given.
entry_label label_of(const raft_entry& from);
void fill_entries(std::span<const entry_label> from, raft_append_entries& to);

}  // namespace bv::replication
