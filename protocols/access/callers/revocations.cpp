#include "protocols/access/callers/revocations.hpp"

#include <algorithm>
#include <utility>

#include "protocols/identity/contracts/apikey.hpp"
#include "protocols/identity/contracts/client.hpp"
#include "protocols/identity/contracts/grant.hpp"
#include "protocols/identity/contracts/issuer.hpp"
#include "protocols/identity/contracts/person.hpp"
#include "runtime/log/interest_in.hpp"
#include "runtime/partial/deferred_reads.hpp"
#include "runtime/partial/shard_calls.hpp"
#include "runtime/shard_of.hpp"

namespace bv::access {
namespace {

std::vector<runtime::event_interest> what_revokes() {
  using namespace identity;
  using runtime::interest_in;
  return {interest_in<person::contract, person::sessions_ended, person::consent_withdrawn, person::roles_set,
                      person::suspended, person::erased>(),
          interest_in<grant::contract, grant::ended>(), interest_in<apikey::contract, apikey::revoked>(),
          interest_in<client::contract>(), interest_in<issuer::contract>()};
}

}  // namespace

class revocations::watched_gateway final : public runtime::gateway {
 public:
  watched_gateway(revocations& of, runtime::gateway& behind) : of_(of), behind_(behind) {}

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    if (runtime::wanted(of_.interests_, request.entity.type()))
      answer = [&of = of_, entity = request.entity, answer = std::move(answer)](result<runtime::receipt> told) {
        const auto revokes = [&](std::uint16_t event) { return runtime::wanted(of.interests_, entity.type(), event); };
        if (told && std::ranges::any_of(told->events, revokes)) of.revoke(entity);
        answer(std::move(told));
      };
    behind_.ask(std::move(request), std::move(answer));
  }
  void view(runtime::view_request request, runtime::view_handler answer) override {
    behind_.view(std::move(request), std::move(answer));
  }
  void when_current(timestamp deadline, std::function<void(result<void>)> done) override {
    behind_.when_current(deadline, std::move(done));
  }

 private:
  revocations& of_;
  runtime::gateway& behind_;
};

revocations::revocations(runtime::event_log& log, const runtime::shard_calls* replicas)
    : log_(log), replicas_(replicas), interests_(what_revokes()) {}

void revocations::add_interests(const std::vector<runtime::event_interest>& events) {
  interests_.insert(interests_.end(), events.begin(), events.end());
}

std::shared_ptr<runtime::gateway> revocations::in_front_of(runtime::gateway& behind) {
  return std::make_shared<watched_gateway>(*this, behind);
}

edge::revocation revocations::watch(const entity_key& entity) {
  const std::lock_guard lock(guard_);
  if (!read_until_) read_until_ = ends_of(log_);
  if (flags_.size() >= sweep_at_) {
    std::erase_if(flags_, [](const auto& one) { return one.second.expired(); });
    sweep_at_ = 2 * flags_.size() + 1024;
  }
  auto& known = flags_[entity];
  auto flag = known.lock();
  if (!flag) known = flag = std::make_shared<std::atomic<bool>>(false);
  return flag;
}

void revocations::revoke(const entity_key& entity) {
  const std::lock_guard lock(guard_);
  if (const auto known = flags_.extract(entity))
    if (const auto flag = known.mapped().lock()) *flag = true;
}

std::set<storage::shard_id> revocations::stalled_shards(const std::vector<storage::shard_id>& deferred,
                                                        std::chrono::steady_clock::time_point now) {
  constexpr std::chrono::seconds silence_max{2};
  std::set<storage::shard_id> stalled;
  for (storage::shard_id shard{0}; shard.value < log_.shard_count(); shard = shard.next()) {
    const bool is_cut_off = replicas_ && replicas_->source_of(shard).value == 0;
    if (!is_cut_off && std::ranges::count(deferred, shard) == 0)
      silent_since_.erase(shard);
    else if (now - silent_since_.try_emplace(shard, now).first->second >= silence_max)
      stalled.insert(shard);
  }
  return stalled;
}

bool revocations::read_on(std::chrono::steady_clock::time_point now) {
  constexpr std::size_t page_size_bytes_max = 256 * 1024;
  std::unique_lock lock(guard_);
  if (!read_until_) return false;
  auto at = *read_until_;
  lock.unlock();
  const auto read =
      runtime::read_available(log_, at, page_size_bytes_max, interests_, [this](runtime::event_page& page) {
        for (const auto& event : page.events) revoke(event.entity);
        return result<void>();
      });
  const auto stalled = read ? stalled_shards(read->deferred, now) : std::set<storage::shard_id>();
  lock.lock();
  read_until_ = read ? at : ends_of(log_);
  // What can't be read may have revoked anything.
  if (!read || !stalled.empty())
    std::erase_if(flags_, [&](const auto& entry) {
      if (read && !stalled.contains(runtime::shard_of(entry.first, log_.shard_count()))) return false;
      if (const auto flag = entry.second.lock()) *flag = true;
      return true;
    });
  return read && read->more;
}

}  // namespace bv::access
