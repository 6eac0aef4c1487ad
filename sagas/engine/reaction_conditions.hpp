#pragma once

#include <atomic>
#include <cstdint>
#include <memory>

#include "base/threads/remote_rows.hpp"
#include "runtime/user_code.hpp"
#include "sagas/engine/reaction.hpp"

namespace bv::sagas {

/// Evaluates reaction::only_if() on the node's read models. Threads: that of the event handler.
class reaction_conditions {
 public:
  void attach(const runtime::handler_host& host) { find_view_ = host.find_view; }

  /// False in any doubt. A read model that is still being replayed may lack the row that a condition looks for, so the
  /// first call starts a wait for the read models, and nothing is skipped until that has succeeded.
  bool can_skip(const reaction& rule, const runtime::logged_event& event, runtime::gateway& entities) {
    const auto view = find_view_ ? find_view_(rule.condition_read_model) : nullptr;
    if (!view || event.upcast_fault) return false;
    if (auto expected = phase::unknown; phase_->compare_exchange_strong(expected, phase::awaited))
      entities.when_current(
          {}, [shared = phase_](const result<void>& outcome) { *shared = outcome ? phase::current : phase::unknown; });
    if (*phase_ != phase::current) return false;
    const auto title = [&] { return "the condition of reaction " + rule.name; };
    std::shared_ptr<remote_rows> unfetched;
    const remote_row_scope reads(unfetched, false);
    const auto is_needed = runtime::run_user_code(title, [&] { return result<bool>(rule.condition(*view, event)); });
    return !is_needed.value_or(true) && !reads.failed;
  }

 private:
  enum class phase : std::uint8_t { unknown, awaited, current };

  decltype(runtime::handler_host::find_view) find_view_;
  const std::shared_ptr<std::atomic<phase>> phase_ = std::make_shared<std::atomic<phase>>(phase::unknown);
};

}  // namespace bv::sagas
