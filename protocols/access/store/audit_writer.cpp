#include "protocols/access/store/audit_writer.hpp"

#include <algorithm>
#include <utility>

#include "protocols/edge/addresses.hpp"
#include "protocols/edge/ids.hpp"
#include "protocols/identity/contracts/audit_chain.hpp"
#include "runtime/refusal.hpp"

namespace bv::access {
namespace {

constexpr std::size_t entries_at_once_max = 250, entry_text_size_max = 300;

/// Whatever a caller has made up, the trail takes it.
std::string printable(std::string_view text) {
  std::string kept(text.substr(0, entry_text_size_max));
  std::ranges::replace_if(
      kept, [](char c) { return c < ' ' || c > '~'; }, '?');
  return kept;
}

}  // namespace

void audit_writer::note(const edge::noteworthy& what, timestamp at) {
  // The trail is kept for ever, and a whole address would name a person.
  const auto network = edge::network::around(what.address, 24, 48);
  identity::audit::entry made{at,
                              printable(what.who),
                              printable(what.action),
                              printable(what.about),
                              printable(what.outcome),
                              printable(what.wire),
                              network ? network->text() : "",
                              printable(what.detail)};
  const std::lock_guard lock(guard_);
  auto& into = trails_[std::string(what.tenant)];
  if (waiting_ == waiting_max) return void((++into.lost, ++lost_));
  into.waiting.push_back(std::move(made));
  ++waiting_;
}

void audit_writer::send(const std::string& tenant, std::size_t waiting_min) {
  namespace audit = identity::audit;
  std::unique_lock lock(guard_);
  auto& of = trails_[tenant];
  if (closed_ || of.under_way || (!of.unanswered && of.lost == 0 && of.waiting.size() < (closing_ ? 1 : waiting_min)))
    return;
  if (!of.unanswered) {
    const auto count = of.lost > 0 ? 0 : std::min(of.waiting.size(), entries_at_once_max);
    const auto end = of.waiting.begin() + static_cast<std::ptrdiff_t>(count);
    const auto command = count == 0 ? audit::command(audit::note_loss{std::exchange(of.lost, 0)})
                                    : audit::command(audit::append{{of.waiting.begin(), end}});
    of.waiting.erase(of.waiting.begin(), end);
    waiting_ -= count;
    of.unanswered = {.entity = entity_key::trusted(tenant, "bv_audit", audit::trail_id),
                     .command = audit::contract::encode(command),
                     .command_id = "audit/" + edge::random_hex(16),
                     .from = {.source = runtime::origin::node}};
  }
  of.under_way = true;
  auto request = *of.unanswered;
  lock.unlock();
  entities_.ask(std::move(request), [self = shared_from_this(), tenant, &of](const result<runtime::receipt>& told) {
    {
      const std::lock_guard again(self->guard_);
      of.under_way = false;
      if (told || runtime::is_refusal(told.error().kind)) of.unanswered.reset();
    }
    if (told) self->send(tenant, entries_at_once_max);
    self->answered_.notify_all();
  });
}

void audit_writer::flush() {
  std::vector<std::string> tenants;
  {
    const std::lock_guard lock(guard_);
    for (const auto& [tenant, one] : trails_) tenants.push_back(tenant);
  }
  for (const auto& tenant : tenants) send(tenant, 1);
}

void audit_writer::close(std::chrono::milliseconds at_most) {
  std::unique_lock lock(guard_);
  closing_ = true;
  lock.unlock();
  flush();
  lock.lock();
  answered_.wait_for(lock, at_most, [this] {
    return std::ranges::all_of(trails_, [](const auto& one) {
      return !one.second.under_way && (one.second.unanswered || one.second.waiting.empty());
    });
  });
  closed_ = true;
}

std::uint64_t audit_writer::lost() const {
  const std::lock_guard lock(guard_);
  return lost_;
}

}  // namespace bv::access
