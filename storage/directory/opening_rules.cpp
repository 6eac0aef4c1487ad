#include "storage/directory/opening_rules.hpp"

#include <algorithm>

#include "base/mutation.hpp"

namespace bv::storage {
namespace {

constexpr const char* member_remedy =
    "move the data directory aside, start the node with an empty one, and run `bv admin replace` on another member";

result<void> check_same_member(const member_description& stored, const member_description& configured) {
  if (!stored.name.empty() && stored.name != configured.name && !mutated("member-name-not-checked"))
    return failure(error_kind::conflict, "name_changed",
                   "this data directory belongs to member " + stored.name + ", but the config is that of " +
                       configured.name + "; use the config of " + stored.name + ", or another data directory",
                   "[node] id");
  // A cluster may change either its addresses or its CA. A config without peers cannot name another cluster.
  if (configured.addresses.size() < 2 || !are_unrelated(stored.addresses, configured.addresses) ||
      !are_unrelated(stored.authorities, configured.authorities))
    return {};
  return failure(error_kind::conflict, "another_cluster",
                 "the config has neither an address nor a CA in common with the cluster of this data directory; use "
                 "that cluster's config. If both have changed, add " +
                     stored.addresses.front() + " to the seeds for one start",
                 "[cluster] seeds");
}

}  // namespace

bool are_unrelated(const std::vector<std::string>& stored, const std::vector<std::string>& configured) {
  return !stored.empty() && !configured.empty() && std::ranges::find_first_of(stored, configured) == stored.end();
}

error with_loss_remedy(error problem, const directory_facts& directory) {
  if (problem.code != "journal_corrupt") return problem;
  if (directory.member || directory.log_is_replicated)
    problem.message.append(". This member must not vote again: ").append(member_remedy);
  else if (directory.log_is_passive)
    problem.message += ". Move the data directory aside, and start the node with an empty one as a follower";
  else
    problem.message +=
        ". Put the original files back, restore a backup, or run `bv admin accept-loss` to continue with what remains";
  return problem;
}

result<void> check_opening(const directory_facts& directory, const directory_opener& opener) {
  if (directory.loss && !mutated("missing-files-ignored")) return failure(with_loss_remedy(*directory.loss, directory));
  if (directory.log_is_replicated && !directory.member && !mutated("missing-identity-ignored"))
    return failure(error_kind::conflict, "identity_missing",
                   std::string("the log is that of a cluster member, but its cluster.json is missing; put the file "
                               "back, or ") +
                       member_remedy + ". If no other member is left, run `bv admin accept-loss --detach`",
                   "[node] data_dir");
  if (directory.log_is_passive && !directory.has_region_record)
    return failure(error_kind::conflict, "region_state_corrupt",
                   "the log is that of a follower or a fenced node, but region/state is missing; put the file back, or "
                   "start the node with an empty data directory",
                   "[node] data_dir");
  if (directory.log_is_passive && !opener.has_region)
    return failure(error_kind::conflict, "region_required",
                   "this data directory is that of a follower or a fenced node, and cannot be opened without [region]",
                   "[node] data_dir");
  if (!directory.member) return {};
  if (opener.member) return check_same_member(*directory.member, *opener.member);
  if (mutated("member-opened-alone")) return {};
  return failure(error_kind::conflict, "cluster_required",
                 "this data directory belongs to a cluster member, and writing to it alone would fork the cluster's "
                 "history; start it with its [cluster] settings. To use the data on a single node, restore a backup, "
                 "or, if no other member is left, run `bv admin accept-loss --detach`",
                 "[cluster] seeds");
}

}  // namespace bv::storage
