#include "runtime/region/link/process_gate.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "base/mutation.hpp"
#include "base/text/split.hpp"

namespace bv::runtime::region {
namespace {

/// The mark is the copy's announced address, which outlasts its restarts. If it announces the original's, it is its instance.
std::string copy_line(const std::string& name, const std::string& mark) { return "copy " + name + " " + mark; }

bool marks_process(const std::string& line, const node_hello& hello, const peer_process& process) {
  return line == copy_line(hello.name, hello.address) ||
         line == copy_line(hello.name, std::to_string(process.instance));
}

}  // namespace

process_gate::process_gate(bool is_follower, bytes_view stored, std::span<const std::string> listed)
    : is_follower_(is_follower) {
  for (const auto& line : split(stored, '\n')) {
    const auto fields = split(line, ' ');
    if (fields.size() == 2 && std::ranges::count(listed, fields[0]) > 0) names_[fields[0]] = fields[1];
    if (fields.size() == 3 && copies_.size() < rivals_max) copies_.push_back(line);
  }
}

result<void> process_gate::admit(const node_hello& hello, const peer_process& process, std::optional<duration> heard_at,
                                 duration now) {
  auto& current = admitted_[hello.name];
  if (process.instance != current.process.instance) {
    if (!mutated("region-admits-second-copy")) BV_TRY(check_new(hello, process, heard_at, now));
    current = {process, hello.address};
    std::erase_if(rivals_, [&](const rival& known) { return known.instance == process.instance; });
  }
  if (process.dialed_address.empty()) return {};
  current.process = process;
  names_[process.dialed_address] = hello.name;
  std::erase_if(copies_, [&](const std::string& line) { return marks_process(line, hello, process); });
  return {};
}

result<void> process_gate::check_new(const node_hello& hello, const peer_process& process,
                                     std::optional<duration> heard_at, duration now) {
  const auto& current = admitted_.at(hello.name);
  BV_ASSERT(current.process.instance != process.instance, "a process competes with itself");
  const bool listed = !process.dialed_address.empty(), has_same_address = current.announced_address == hello.address;
  if (listed && (!heard_at || !is_listed(hello.name) || current.process.dialed_address == process.dialed_address))
    return {};

  auto& attempts = note_attempt(hello.name, process.instance, now);
  const auto expected = std::ranges::find_if(names_, [&](const auto& entry) { return entry.second == hello.name; });
  const bool is_expected_elsewhere = is_follower_ && expected != names_.end();
  const bool is_marked =
      std::ranges::any_of(copies_, [&](const std::string& line) { return marks_process(line, hello, process); });
  const bool both_alive = heard_at && *heard_at - attempts.first_at > overlap_max;
  if (both_alive && !is_marked && is_listed(hello.name)) {
    if (copies_.size() == rivals_max) copies_.erase(copies_.begin());
    copies_.push_back(copy_line(hello.name, has_same_address ? std::to_string(process.instance) : hello.address));
  }
  BV_ASSERT(rivals_.size() <= rivals_max && copies_.size() <= rivals_max, "too many processes are remembered");
  if (both_alive || (is_marked && is_expected_elsewhere)) {
    attempts.report.reason = {
        second_copy_code, "the process at " + hello.address + " is a second copy of " + hello.name +
                              ". Stop it, and rehearse restores with --drill. If it is to replace the original, stop "
                              "that and list the new address in [region] nodes"};
    return failure(error_kind::conflict, second_copy_code, attempts.report.reason.message);
  }
  const bool is_free = !heard_at || (has_same_address && now - *heard_at > overlap_max);
  if (is_free && (!is_expected_elsewhere || now - attempts.first_at >= dial_wait_max)) return {};
  return failure(error_kind::conflict, "link_exists", "another process may have this node's name");
}

process_gate::rival& process_gate::note_attempt(const std::string& name, std::uint64_t instance, duration now) {
  std::erase_if(rivals_, [now](const rival& known) { return now - known.last_at >= rival_lifetime; });
  auto found = std::ranges::find(rivals_, instance, &rival::instance);
  if (found == rivals_.end()) {
    if (rivals_.size() == rivals_max) rivals_.erase(rivals_.begin());
    found = rivals_.insert(rivals_.end(), rival{instance, now, now, {name, {}}});
  }
  found->last_at = now;
  return *found;
}

bool process_gate::is_listed(const std::string& name) const {
  const auto found = admitted_.find(name);
  return found != admitted_.end() && !found->second.process.dialed_address.empty();
}

std::vector<rejected_link> process_gate::rejected(duration now) const {
  std::vector<rejected_link> reports;
  for (const auto& known : rivals_)
    if (!known.report.reason.code.empty() && now - known.last_at < rival_lifetime) reports.push_back(known.report);
  return reports;
}

bytes process_gate::encode_addresses() const {
  bytes lines;
  for (const auto& [address, name] : names_) lines.append(address).append(" ").append(name).append("\n");
  for (const auto& line : copies_) lines.append(line).append("\n");
  return lines;
}

}  // namespace bv::runtime::region
