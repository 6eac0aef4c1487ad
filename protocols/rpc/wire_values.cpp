#include "protocols/rpc/wire_values.hpp"

#include <algorithm>
#include <limits>

#include "base/trace_context.hpp"

namespace bv::rpc {
namespace {

constexpr std::uint64_t answer_size_words_max = (std::uint64_t{256} << 20) / sizeof(capnp::word);

/// What a newer node answers and this version can't read.
error unknown_answer() {
  return {error_kind::internal, "rpc_answer_unknown", "this version does not support the node's response type", {}};
}

std::vector<std::uint16_t> ordinals_of(capnp::List<std::uint16_t>::Reader from) {
  std::vector<std::uint16_t> made;
  for (const auto one : from) made.push_back(one);
  return made;
}

template <class Builder>
void write_trace(std::string_view trace, Builder to) {
  if (!trace.empty()) to.setTrace(std::string(traceparent_in(trace)));
  if (const auto state = tracestate_in(trace); !state.empty()) to.setTraceState(std::string(state));
}

/// Empty unless the traceparent is valid.
template <class Reader>
std::string read_trace(Reader from) {
  const auto traceparent = text_of(from.getTrace());
  const auto parent = remote_trace(traceparent).parent();
  return parent ? make_trace(to_traceparent(*parent), normalize_tracestate(text_of(from.getTraceState()))) : "";
}

}  // namespace

capnp::ReaderOptions answer_bounds() {
  capnp::ReaderOptions made;
  made.traversalLimitInWords = answer_size_words_max;
  return made;
}

capnp::Data::Reader data_of(bytes_view from) { return {reinterpret_cast<const kj::byte*>(from.data()), from.size()}; }
bytes bytes_of(capnp::Data::Reader from) { return {reinterpret_cast<const char*>(from.begin()), from.size()}; }
std::string text_of(capnp::Text::Reader from) { return {from.begin(), from.size()}; }

void write(const error& from, wire::Failure::Builder to) {
  to.setKind(std::string(to_string(from.kind)));
  to.setCode(from.code);
  to.setMessage(from.message);
  to.setContext(from.context);
  to.setRetryAfterMs(from.retry_after_ms);
}

error read(wire::Failure::Reader from) {
  return {error_kind_from(text_of(from.getKind())), text_of(from.getCode()), text_of(from.getMessage()),
          text_of(from.getContext()), from.getRetryAfterMs()};
}

std::uint64_t patience_ns(timestamp deadline, timestamp now) {
  if (deadline == timestamp{}) return 0;
  return static_cast<std::uint64_t>(std::max<std::int64_t>(1, (deadline - now).count()));
}

timestamp deadline_in(std::uint64_t patience_ns, timestamp now) {
  if (patience_ns == 0) return {};
  // Centuries are enough, and don't overflow.
  constexpr std::uint64_t patience_ns_max = std::numeric_limits<std::int64_t>::max() / 4;
  return now + duration{static_cast<std::int64_t>(std::min(patience_ns, patience_ns_max))};
}

void write(const runtime::command_request& from, timestamp now, wire::Command::Builder to) {
  to.setEntity(from.entity.text());
  to.setMessage(data_of(from.command));
  if (!from.command_id.empty()) to.setId(from.command_id);
  if (!from.from.principal.empty()) to.setPrincipal(from.from.principal);
  write_trace(from.from.trace, to);
  if (!from.from.correlation.empty()) to.setCorrelation(from.from.correlation);
  to.setPatienceNs(patience_ns(from.deadline, now));
  if (from.expected_version) to.getVersion().setExpected(*from.expected_version);
  if (!from.voids.empty()) to.setVoids(from.voids);
}

result<runtime::command_request> read(wire::Command::Reader from, timestamp now) {
  BV_ASSIGN(auto entity, entity_key::parse(text_of(from.getEntity())));
  runtime::command_request made{
      .entity = std::move(entity),
      .command = bytes_of(from.getMessage()),
      .command_id = text_of(from.getId()),
      .from = {text_of(from.getPrincipal()), read_trace(from), text_of(from.getCorrelation())},
      .deadline = deadline_in(from.getPatienceNs(), now),
      .expected_version = {},
      .voids = text_of(from.getVoids())};
  if (from.getVersion().isExpected()) made.expected_version = from.getVersion().getExpected();
  return made;
}

void write(const result<runtime::receipt>& from, wire::Receipt::Builder to) {
  if (!from) return write(from.error(), to.initRefused());
  auto accepted = to.initAccepted();
  accepted.setVersion(from->version);
  accepted.setRepeated(from->repeated);
  if (!from->location.empty()) accepted.setLocation(from->location);
  if (!from->events.empty()) accepted.setEvents(kj::arrayPtr(from->events.data(), from->events.size()));
}

result<runtime::receipt> read(wire::Receipt::Reader from) {
  if (from.isRefused()) return failure(read(from.getRefused()));
  if (!from.isAccepted()) return failure(unknown_answer());
  const auto accepted = from.getAccepted();
  return runtime::receipt{accepted.getVersion(), ordinals_of(accepted.getEvents()), accepted.getRepeated(),
                          text_of(accepted.getLocation())};
}

void write(const result<runtime::entity_view>& from, wire::View::Builder to) {
  if (!from) return write(from.error(), to.initRefused());
  auto seen = to.initSeen();
  seen.setVersion(from->version);
  seen.setState(data_of(from->state));
  if (!from->stale) return;
  seen.setIsStale(true);
  seen.setLeaderKnown(from->stale->leader_known);
  seen.setBatchesBehind(from->stale->batches_behind);
}

result<runtime::entity_view> read(wire::View::Reader from) {
  if (from.isRefused()) return failure(read(from.getRefused()));
  if (!from.isSeen()) return failure(unknown_answer());
  const auto seen = from.getSeen();
  runtime::entity_view made{seen.getVersion(), bytes_of(seen.getState())};
  if (seen.getIsStale()) made.stale = {seen.getLeaderKnown(), seen.getBatchesBehind()};
  return made;
}

void write(const result<bytes>& from, wire::Answer::Builder to) {
  if (!from) return write(from.error(), to.initRefused());
  to.setGiven(data_of(*from));
}

result<bytes> read(wire::Answer::Reader from) {
  if (from.isRefused()) return failure(read(from.getRefused()));
  if (!from.isGiven()) return failure(unknown_answer());
  return bytes_of(from.getGiven());
}

void write(const std::vector<runtime::logged_event>& from, capnp::List<wire::Event>::Builder to) {
  for (unsigned i = 0; i < to.size(); ++i) {
    const auto& one = from[i];
    auto event = to[i];
    event.setShard(one.shard.value);
    event.setOffset(one.offset.value);
    event.setEpoch(one.epoch);
    event.setEntity(one.entity.text());
    event.setVersion(one.version);
    event.setOrdinal(one.ordinal);
    event.setPayload(data_of(one.payload));
    event.setAtNs(one.at.ns);
    if (!one.principal.empty()) event.setPrincipal(one.principal);
    write_trace(one.trace, event);
    if (!one.correlation.empty()) event.setCorrelation(one.correlation);
  }
}

result<std::vector<runtime::logged_event>> read(capnp::List<wire::Event>::Reader from) {
  std::vector<runtime::logged_event> made;
  made.reserve(from.size());
  for (const auto one : from) {
    BV_ASSIGN(auto entity, entity_key::parse(text_of(one.getEntity())));
    made.push_back({storage::shard_id{one.getShard()}, storage::event_offset{one.getOffset()}, std::move(entity),
                    one.getVersion(), one.getOrdinal(), bytes_of(one.getPayload()), timestamp{one.getAtNs()},
                    text_of(one.getPrincipal()), read_trace(one), text_of(one.getCorrelation()), timestamp{},
                    one.getEpoch()});
  }
  return made;
}

void write(const result<std::vector<runtime::logged_event>>& from, wire::History::Builder to) {
  if (!from) return write(from.error(), to.initRefused());
  write(*from, to.initEvents(static_cast<unsigned>(from->size())));
}

result<std::vector<runtime::logged_event>> read(wire::History::Reader from) {
  if (from.isRefused()) return failure(read(from.getRefused()));
  if (!from.isEvents()) return failure(unknown_answer());
  return read(from.getEvents());
}

void write(const std::vector<runtime::event_interest>& from, capnp::List<wire::Interest>::Builder to) {
  for (unsigned i = 0; i < to.size(); ++i) {
    to[i].setType(from[i].type);
    to[i].setOrdinals(kj::arrayPtr(from[i].ordinals.data(), from[i].ordinals.size()));
  }
}

std::vector<runtime::event_interest> read(capnp::List<wire::Interest>::Reader from) {
  std::vector<runtime::event_interest> made;
  for (const auto one : from) made.push_back({text_of(one.getType()), ordinals_of(one.getOrdinals())});
  return made;
}

}  // namespace bv::rpc
