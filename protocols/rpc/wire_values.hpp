#pragma once

#include <capnp/message.h>

#include <string>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "protocols/rpc/node_client.hpp"
#include "protocols/rpc/rpc.capnp.h"
#include "runtime/gateway.hpp"
#include "runtime/log/event_log.hpp"

namespace bv::rpc {

// Our values as rpc.capnp has them, and back. Reading checks what a peer could have made up;
// both throw kj::Exception only if the message itself is broken, which ends its connection.

/// For both ends: how large an answer may be (a state, a page of
/// events, all contracts). What a client may send is less: limits.hpp.
capnp::ReaderOptions answer_bounds();

capnp::Data::Reader data_of(bytes_view from);
bytes bytes_of(capnp::Data::Reader from);
std::string text_of(capnp::Text::Reader from);

void write(const error& from, wire::Failure::Builder to);
error read(wire::Failure::Reader from);

/// `now` is what deadlines are counted from: two machines' clocks differ, so only the time that is left travels.
void write(const runtime::command_request& from, timestamp now, wire::Command::Builder to);
result<runtime::command_request> read(wire::Command::Reader from, timestamp now);
std::uint64_t patience_ns(timestamp deadline, timestamp now);
timestamp deadline_in(std::uint64_t patience_ns, timestamp now);

void write(const result<runtime::receipt>& from, wire::Receipt::Builder to);
result<runtime::receipt> read(wire::Receipt::Reader from);

void write(const result<runtime::entity_view>& from, wire::View::Builder to);
result<runtime::entity_view> read(wire::View::Reader from);

void write(const result<bytes>& from, wire::Answer::Builder to);
result<bytes> read(wire::Answer::Reader from);

void write(const std::vector<runtime::logged_event>& from, capnp::List<wire::Event>::Builder to);
result<std::vector<runtime::logged_event>> read(capnp::List<wire::Event>::Reader from);

void write(const result<std::vector<runtime::logged_event>>& from, wire::History::Builder to);
result<std::vector<runtime::logged_event>> read(wire::History::Reader from);

void write(const std::vector<runtime::event_interest>& from, capnp::List<wire::Interest>::Builder to);
std::vector<runtime::event_interest> read(capnp::List<wire::Interest>::Reader from);

}  // namespace bv::rpc
