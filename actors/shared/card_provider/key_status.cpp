#include "actors/shared/card_provider/key_status.hpp"

#include <set>

namespace bv::card_provider {

void key_status::report(const std::string& subject, const error& problem) {
  std::unique_lock lock(mutex_);
  const bool is_new = problems_.try_emplace(subject, problem).second;
  lock.unlock();
  if (is_new && on_change_) on_change_(problem, false);
}

void key_status::resolve(const std::string& subject) {
  std::unique_lock lock(mutex_);
  const auto ended = problems_.extract(subject);
  lock.unlock();
  if (ended && on_change_) on_change_(ended.mapped(), true);
}

void key_status::report_renewal_failure(const error& problem, std::chrono::steady_clock::time_point now) {
  std::unique_lock lock(mutex_);
  if (now < quiet_until_) return;
  quiet_until_ = now + std::chrono::minutes{1};
  lock.unlock();
  if (on_change_) on_change_(problem, false);
}

std::vector<std::string> key_status::codes() const {
  std::set<std::string> distinct;
  const std::lock_guard lock(mutex_);
  for (const auto& [subject, problem] : problems_) distinct.insert(problem.code);
  return {distinct.begin(), distinct.end()};
}

}  // namespace bv::card_provider
