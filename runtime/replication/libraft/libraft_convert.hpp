#pragma once

#include <cstddef>
#include <string>

#include "runtime/replication/consensus.hpp"

struct raft_buffer;
struct raft_configuration;
struct raft_message;

/// Between libraft's structs and our values. Whatever is filled
/// for libraft is allocated with raft_malloc and belongs to it.
namespace bv::replication {

/// What libraft's code means for `what`, a noun phrase that begins a sentence.
result<void> outcome_of(int code, std::string_view what);

/// libraft wants an address of every server, and no two alike; ours is the id.
std::string address_of(server_id who);

/// Null for InstallSnapshot, which we never send.
std::optional<body> to_body(const raft_message& from, std::size_t& entries);
/// Without the entries of an append request. `address` must live until libraft has taken the message.
raft_message to_libraft(server_id sender, const std::string& address, const body& from);

configuration to_configuration(const raft_configuration& from);
void to_libraft(const configuration& from, raft_configuration& to);
raft_buffer encoding_of(const configuration& members);

}  // namespace bv::replication
