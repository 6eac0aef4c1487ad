#include "runtime/replication/libraft/libraft_convert.hpp"

#include "base/assert.hpp"
#include "base/overloaded.hpp"
#include "runtime/replication/libraft/libraft_api.hpp"

namespace bv::replication {
namespace {

error refused(int code, std::string_view what) {
  switch (code) {
    case RAFT_NOTLEADER:
    case RAFT_LEADERSHIPLOST:
      return {error_kind::unavailable, "not_leader",
              std::string(what) + " requires the leader, but this server is not the leader"};
    case RAFT_CANTCHANGE: return {error_kind::conflict, "change_pending", "another membership change is in progress"};
    case RAFT_DUPLICATEID: return {error_kind::conflict, "already_member", "the server is a member already"};
    case RAFT_BADROLE: return {error_kind::conflict, "same_role", "the server has that role already"};
    case RAFT_NOTFOUND:
    case RAFT_BADID:
      return {error_kind::not_found, "no_such_server", std::string(what) + ": the group has no such server"};
    case RAFT_NOCONNECTION:
      return {error_kind::timeout, "catch_up_timeout", "the server did not catch up with the log in time"};
    default: return {error_kind::internal, "consensus_failed", std::string(what) + ": " + raft_strerror(code)};
  }
}

#ifdef RAFT_VERSION_NUMBER
bool is_pre_vote(const raft_request_vote_result& of) { return of.pre_vote; }
void set_pre_vote(raft_request_vote_result& of, bool pre_vote) {
  of.version = 2;  // libraft ignores the flag in earlier versions of the message
  of.pre_vote = pre_vote;
}
#else
bool is_pre_vote(const raft_request_vote_result& of) { return of.pre_vote == raft_tribool_true; }
void set_pre_vote(raft_request_vote_result& of, bool pre_vote) { of.pre_vote = TO_RAFT_TRIBOOL(pre_vote); }
#endif

}  // namespace

result<void> outcome_of(int code, std::string_view what) {
  if (code == 0) return {};
  return failure(refused(code, what));
}

std::string address_of(server_id who) { return std::to_string(who.value); }

std::optional<body> to_body(const raft_message& from, std::size_t& entries) {
  entries = 0;
  switch (from.type) {
    case RAFT_REQUEST_VOTE: {
      const auto& m = from.request_vote;
      return vote_request{m.term, m.candidate_id, m.last_log_index, m.last_log_term, m.disrupt_leader, m.pre_vote};
    }
    case RAFT_REQUEST_VOTE_RESULT: {
      const auto& m = from.request_vote_result;
      return vote_answer{m.term, m.vote_granted, is_pre_vote(m)};
    }
    case RAFT_APPEND_ENTRIES: {
      const auto& m = from.append_entries;
      entries = m.n_entries;
      return append_request{m.term, m.prev_log_index, m.prev_log_term, m.leader_commit, {}};
    }
    case RAFT_APPEND_ENTRIES_RESULT: {
      const auto& m = from.append_entries_result;
      return append_answer{m.term, m.rejected, m.last_log_index};
    }
    case RAFT_TIMEOUT_NOW: {
      const auto& m = from.timeout_now;
      return take_over{m.term, m.last_log_index, m.last_log_term};
    }
    default: return std::nullopt;
  }
}

raft_message to_libraft(server_id sender, const std::string& address, const body& from) {
  raft_message to{};
  to.server_id = sender.value;
  to.server_address = address.c_str();
  std::visit(overloaded{
                 [&](const vote_request& m) {
                   to.type = RAFT_REQUEST_VOTE;
                   to.request_vote = {.term = m.term,
                                      .candidate_id = m.candidate,
                                      .last_log_index = m.last_index,
                                      .last_log_term = m.last_term,
                                      .disrupt_leader = m.disrupt_leader,
                                      .pre_vote = m.pre_vote};
                 },
                 [&](const vote_answer& m) {
                   to.type = RAFT_REQUEST_VOTE_RESULT;
                   to.request_vote_result = {.term = m.term, .vote_granted = m.granted};
                   set_pre_vote(to.request_vote_result, m.pre_vote);
                 },
                 [&](const append_request& m) {
                   to.type = RAFT_APPEND_ENTRIES;
                   to.append_entries = {.term = m.term,
                                        .prev_log_index = m.previous_index,
                                        .prev_log_term = m.previous_term,
                                        .leader_commit = m.committed};
                 },
                 [&](const append_answer& m) {
                   to.type = RAFT_APPEND_ENTRIES_RESULT;
                   to.append_entries_result = {.term = m.term, .rejected = m.rejected, .last_log_index = m.last_index};
                 },
                 [&](const take_over& m) {
                   to.type = RAFT_TIMEOUT_NOW;
                   to.timeout_now = {.term = m.term, .last_log_index = m.last_index, .last_log_term = m.last_term};
                 },
                 [](const auto&) { BV_ASSERT(false, "a message that is not Raft's was given to libraft"); },
             },
             from);
  return to;
}

configuration to_configuration(const raft_configuration& from) {
  configuration made;
  for (unsigned i = 0; i < from.n; ++i)
    made.servers.push_back({from.servers[i].id, static_cast<server_role>(from.servers[i].role)});
  return made;
}

void to_libraft(const configuration& from, raft_configuration& to) {
  raft_configuration_init(&to);
  for (const auto& one : from.servers) {
    const auto outcome =
        raft_configuration_add(&to, one.id, address_of(server_id{one.id}).c_str(), static_cast<int>(one.role));
    BV_ASSERT(outcome == 0, "a configuration names a server twice");
  }
}

raft_buffer encoding_of(const configuration& members) {
  raft_configuration converted;
  to_libraft(members, converted);
  raft_buffer made{};
  const auto outcome = raft_configuration_encode(&converted, &made);
  raft_configuration_close(&converted);
  BV_ASSERT(outcome == 0, "out of memory");
  return made;
}

}  // namespace bv::replication
