// Who belongs to the group, and changes of that. It handles defects 5 and 6.
#include <algorithm>
#include <functional>
#include <iterator>
#include <span>

#include "runtime/replication/libraft/callbacks/callback_consensus.hpp"
#include "runtime/replication/libraft/libraft_api.hpp"
#include "runtime/replication/libraft/libraft_convert.hpp"

namespace bv::replication {
namespace {

using storage::log_index;

void change_done(raft_change* request, int code) {
  static_cast<callback_consensus*>(request->data)->on_changed(outcome_of(code, "a membership change"));
}

}  // namespace

bool callback_consensus::configuration_unwritten() const {
  return std::ranges::any_of(appends_, [](const auto& one) { return one.has_configuration && !one.by_leader; });
}

void callback_consensus::roll_back_configuration(const append_request& what, std::span<const entry_label> entries) {
  if (raft_->configuration_uncommitted_index == 0) return;
  if (what.previous_index > 0 && term_at(what.previous_index).value != what.previous_term) return;
  auto index = what.previous_index + 1;
  const auto conflict = std::ranges::find_if(entries, [&](const entry_label& theirs) {
    const auto ours = term_at(index++);
    return ours.value != 0 && ours != theirs.term;
  });
  if (conflict == entries.end()) return;
  index = what.previous_index + 1 + static_cast<std::uint64_t>(conflict - entries.begin());
  if (index > raft_->configuration_uncommitted_index) return;
  const auto& [at, members] = *std::prev(configurations_.lower_bound(log_index{index}));
  set_members(members);
  raft_->configuration_uncommitted_index = at.value > raft_->configuration_index ? at.value : 0;
}

result<void> callback_consensus::change(std::string_view what, const std::function<int(raft_change*)>& ask) {
  change_->data = this;
  const auto outcome = ask(change_.get());
  settle();
  return outcome_of(outcome, what);
}

result<void> callback_consensus::add(server_id who) {
  return change("a new server", [&](raft_change* request) {
    return raft_add(raft_.get(), request, who.value, address_of(who).c_str(), change_done);
  });
}

result<void> callback_consensus::assign(server_id who, server_role role) {
  return change("a change of role", [&](raft_change* request) {
    return raft_assign(raft_.get(), request, who.value, static_cast<int>(role), change_done);
  });
}

result<void> callback_consensus::remove(server_id who) {
  return change("a removal",
                [&](raft_change* request) { return raft_remove(raft_.get(), request, who.value, change_done); });
}

}  // namespace bv::replication
